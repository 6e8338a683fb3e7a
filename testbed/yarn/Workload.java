import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.yarn.api.records.*;
import org.apache.hadoop.yarn.client.api.AMRMClient;
import org.apache.hadoop.yarn.client.api.NMClient;
import org.apache.hadoop.yarn.client.api.YarnClient;
import org.apache.hadoop.yarn.conf.YarnConfiguration;
import org.apache.hadoop.yarn.exceptions.ApplicationNotFoundException;

/** With a command line for its ApplicationMaster, the client. Without, that ApplicationMaster. */
public class Workload {
  private static final Resource SLOT = Resource.newInstance(1024, 1);
  private static final ScheduledExecutorService CLEANER = Executors.newScheduledThreadPool(1);

  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 0) {
      runMaster();
    }
    YarnClient auditor = client(1000);
    submit(auditor, arguments[0]);
    new Thread(() -> probe("default", client(30000), auditor)).start();
    probe("tuned", client(1000), auditor);
  }

  private static void log(String message) {
    System.out.println(java.time.Instant.now() + " " + message);
  }

  private static YarnClient client(long retryMs) {
    YarnConfiguration conf = new YarnConfiguration();
    conf.setLong(YarnConfiguration.RESOURCEMANAGER_CONNECT_RETRY_INTERVAL_MS, retryMs);
    YarnClient client = YarnClient.createYarnClient();
    client.init(conf);
    client.start();
    return client;
  }

  private static ContainerLaunchContext launch(String command) {
    return ContainerLaunchContext.newInstance(
        Map.of(), Map.of(), List.of(command), null, null, null);
  }

  /** An empty command makes the application unmanaged. */
  private static ApplicationId submit(YarnClient client, String command) throws Exception {
    var context = client.createApplication().getApplicationSubmissionContext();
    context.setUnmanagedAM(command.isEmpty());
    context.setResource(SLOT);
    context.setAMContainerSpec(launch(command));
    return client.submitApplication(context);
  }

  /** Submits an application every second, and kills it 30 s later. */
  private static void probe(String name, YarnClient client, YarnClient auditor) {
    while (true) {
      long next = System.currentTimeMillis() + 1000;
      try {
        ApplicationId id = submit(client, "");
        log("accepted " + name);
        CLEANER.schedule(() -> kill(auditor, id), 30, TimeUnit.SECONDS);
      } catch (Exception error) {
        log("failed " + name + ": " + error);
      }
      while (System.currentTimeMillis() < next) {
        java.util.concurrent.locks.LockSupport.parkUntil(next);
      }
    }
  }

  private static void kill(YarnClient client, ApplicationId id) {
    try {
      client.killApplication(id);
      log("confirmed " + id);
    } catch (Exception error) {
      log((error instanceof ApplicationNotFoundException ? "LOST " : "unconfirmed ") + id);
    }
  }

  /** Holds one container and sends a heartbeat every second. */
  private static void runMaster() throws Exception {
    AMRMClient<AMRMClient.ContainerRequest> scheduler = AMRMClient.createAMRMClient();
    NMClient nodes = NMClient.createNMClient();
    for (var service : List.of(scheduler, nodes)) {
      service.init(new YarnConfiguration());
      service.start();
    }
    log("master started");
    scheduler.registerApplicationMaster("", 0, "");
    var request = new AMRMClient.ContainerRequest(SLOT, null, null, Priority.newInstance(0));
    scheduler.addContainerRequest(request);
    while (true) {
      var response = scheduler.allocate(0);
      for (Container container : response.getAllocatedContainers()) {
        scheduler.removeContainerRequest(request);
        nodes.startContainer(container, launch("sleep 3600"));
        log("container started");
      }
      response.getCompletedContainersStatuses().forEach(status -> log("LOST " + status));
      Thread.sleep(1000);
    }
  }
}
