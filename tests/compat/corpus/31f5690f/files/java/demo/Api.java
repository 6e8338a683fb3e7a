package demo;

import hadr.About;
import hadr.Fuzz;
import hadr.Hadr;
import hadr.NameNodeCall;
import hadr.NameNodeReply;
import hadr.Outcome;
import hadr.Protected;
import hadr.Token;
import java.io.IOException;
import java.nio.file.Paths;
import java.time.Duration;
import java.util.List;

/** Uses the documented Java API. All of it must compile, and {@code main} must run in the simulator. */
public class Api {
  @Protected
  static boolean annotated(@Token long token) {
    throw new AssertionError("the simulator replaces this body");
  }

  @Protected(throwing = IOException.class)
  static void throwing(@Token int token) throws IOException {
    throw new AssertionError("the simulator replaces this body");
  }

  static boolean named(long token) {
    throw new AssertionError("the simulator replaces this body");
  }

  static void test() {
    Fuzz fuzz = Fuzz.program(Api.class)
        .protect(Api.class, "named")
        .protect(Api.class, "named", 0)
        .withoutFencingToken()
        .maxOverlap(Duration.ofSeconds(5))
        .withRotation()
        .runs(16)
        .seed(1L)
        .scenario("builtin/fuzz/external-hdfs.toml")
        .out(Paths.get("findings"))
        .classPath("classes")
        .jvmOptions("-Xmx256m", "-ea")
        .simulatorOptions("--restart-on-error", "--keep-logging")
        .options("--jobs", "1");
    String passed = fuzz.assertPasses();
    String violated = Fuzz.program(Api.class, "an", "argument").assertFindsViolation();
  }

  static void manageNameNodes() {
    About about = Hadr.about();
    List<String> peers = about.peers();
    List<String> namenodes = about.namenodes();
    NameNodeCall[] calls = {
      NameNodeCall.GET_SERVICE_STATUS, NameNodeCall.MONITOR_HEALTH,
      NameNodeCall.TRANSITION_TO_ACTIVE, NameNodeCall.TRANSITION_TO_STANDBY
    };
    NameNodeReply reply = Hadr.namenode(about.localNamenode(), calls[0], Duration.ofSeconds(5));
    String error = reply.error();
    String state = reply.state();
    boolean isReady = reply.isReady();
    boolean isOff = Hadr.fence(about.name());
  }

  public static void main(String[] args) throws Exception {
    Hadr.setLeading(Hadr.isSimulated());
    while (true) {
      Outcome[] outcomes = {Hadr.write(), Hadr.write(1L), Outcome.ACCEPTED, Outcome.REJECTED, Outcome.UNKNOWN};
      annotated(1);
      throwing(1);
      named(1);
      Thread.sleep(1000);
    }
  }
}
