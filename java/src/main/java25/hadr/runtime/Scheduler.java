package hadr.runtime;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import jdk.internal.vm.Continuation;

/** Runs an incarnation's threads in the order in which they become ready, each until it waits. */
public final class Scheduler {
  public static final long NEVER = Long.MAX_VALUE;
  private static final long NANOS_PER_MS = 1_000_000;

  private static Fiber running;

  private final Daemon daemon;
  private final Thread carrier = Thread.currentThread();
  private final ArrayDeque<Fiber> ready = new ArrayDeque<>();
  private final TreeSet<Timeout> timeouts = new TreeSet<>();
  /** Every started thread, by its real ID. */
  private final Map<Long, Fiber> fibers = new LinkedHashMap<>();
  private final Map<Long, Long> simulatedIds = new HashMap<>();
  private long timeoutCount;
  private int unnamedThreads;
  private int userThreads;
  private boolean isHalted;
  private long nowMs;

  private record Timeout(long atMs, long number, Fiber fiber) implements Comparable<Timeout> {
    @Override
    public int compareTo(Timeout other) {
      int order = Long.compare(atMs, other.atMs);
      return order != 0 ? order : Long.compare(number, other.number);
    }
  }

  Scheduler(Daemon daemon) {
    this.daemon = daemon;
  }

  /** Whether the caller is a simulated thread, and not the pipe's loop or a thread of the JVM. */
  public static boolean isSimulated() {
    Fiber fiber = running;
    return fiber != null && fiber.thread == Thread.currentThread();
  }

  static void leaveSimulation() {
    running = null;
  }

  static Fiber running() {
    return running;
  }

  public long nowMs() {
    return nowMs;
  }

  /** The clock has a resolution of 1 ms, so this rounds up. */
  public long deadlineAfterNanos(long nanos) {
    return nowMs + Math.ceilDiv(nanos, NANOS_PER_MS);
  }

  /** A timeout of 0 means none, as for {@code Object.wait} and {@code Thread.join}. */
  public long deadlineAfterMs(long timeoutMs) {
    if (timeoutMs < 0) {
      throw new IllegalArgumentException("timeout value is negative");
    }
    return timeoutMs == 0 || NEVER - nowMs < timeoutMs ? NEVER : nowMs + timeoutMs;
  }

  /** Null unless the thread was started in this incarnation. */
  public Fiber fiberOf(Thread thread) {
    return fibers.get(Internals.realId(thread));
  }

  public long idOf(Thread thread) {
    return simulatedIds.computeIfAbsent(Internals.realId(thread), _ -> simulatedIds.size() + 1L);
  }

  public String nextThreadName() {
    return "Thread-" + unnamedThreads++;
  }

  List<Fiber> liveFibers() {
    return fibers.values().stream().filter(it -> it.state != Thread.State.TERMINATED).toList();
  }

  public Thread[] liveThreads() {
    return liveFibers().stream().map(fiber -> fiber.thread).toArray(Thread[]::new);
  }

  public void start(Thread thread) {
    if (fiberOf(thread) != null) {
      throw new IllegalThreadStateException();
    }
    var fiber = new Fiber(thread, () -> runThread(thread));
    Internals.seedThreadLocalRandom(thread, daemon.entropy().nextSeed());
    fibers.put(Internals.realId(thread), fiber);
    userThreads += thread.isDaemon() ? 0 : 1;
    ready.add(fiber);
  }

  private void runThread(Thread thread) {
    try {
      thread.run();
    } catch (Throwable error) {
      daemon.shutdown().onUncaught(thread, error);
    }
    Internals.exit(thread);
    userThreads -= thread.isDaemon() ? 0 : 1;
    if (userThreads == 0) {
      // This starts a thread, which a terminated one could not.
      daemon.shutdown().begin();
    }
    running.state = Thread.State.TERMINATED;
    running.joiners.wakeAll();
  }

  /** Advances the clock, and runs until every thread waits. Returns the next deadline. */
  long runUntilIdle(long timeMs) {
    nowMs = timeMs;
    while (!timeouts.isEmpty() && timeouts.first().atMs <= nowMs) {
      wake(timeouts.pollFirst().fiber);
    }
    while (!isHalted && !ready.isEmpty()) {
      Fiber fiber = ready.poll();
      running = fiber;
      Internals.setCurrentThread(carrier, fiber.thread);
      try {
        fiber.run();
      } finally {
        Internals.setCurrentThread(carrier, carrier);
        running = null;
      }
    }
    return timeouts.isEmpty() ? NEVER : timeouts.first().atMs;
  }

  /** Makes a call as the real thread that carries the simulated ones, all of which must wait. */
  public <T> T callOnCarrier(Callable<T> call) throws Exception {
    Fiber fiber = running;
    Internals.setCurrentThread(carrier, carrier);
    try {
      return call.call();
    } finally {
      Internals.setCurrentThread(carrier, fiber.thread);
    }
  }

  /** Waits for {@link #wake} or the deadline. The caller must then check its condition again. */
  void suspend(Thread.State state, long deadlineMs) {
    if (deadlineMs == NEVER) {
      running.state = state;
      Continuation.yield(Fiber.SCOPE);
      return;
    }
    var timeout = new Timeout(deadlineMs, timeoutCount++, running);
    timeouts.add(timeout);
    running.state = Thread.State.TIMED_WAITING;
    Continuation.yield(Fiber.SCOPE);
    timeouts.remove(timeout);
  }

  public void wake(Fiber fiber) {
    if (fiber.state != Thread.State.RUNNABLE && fiber.state != Thread.State.TERMINATED) {
      fiber.state = Thread.State.RUNNABLE;
      ready.add(fiber);
    }
  }

  public void yieldToOthers() {
    ready.add(running);
    Continuation.yield(Fiber.SCOPE);
  }

  public void park(long deadlineMs) {
    Fiber fiber = running;
    if (!fiber.hasPermit && !fiber.thread.isInterrupted() && nowMs < deadlineMs) {
      fiber.isParked = true;
      suspend(Thread.State.WAITING, deadlineMs);
      fiber.isParked = false;
    }
    fiber.hasPermit = false;
  }

  public void unpark(Fiber fiber) {
    fiber.hasPermit = true;
    if (fiber.isParked) {
      wake(fiber);
    }
  }

  public void join(Thread thread, long timeoutMs) throws InterruptedException {
    long deadlineMs = deadlineAfterMs(timeoutMs);
    Fiber fiber = fiberOf(thread);
    if (fiber != null) {
      fiber.joiners.awaitInterruptibly(() -> fiber.state == Thread.State.TERMINATED, deadlineMs);
    }
  }

  /** Runs no thread again, including the caller. */
  void halt() {
    isHalted = true;
    suspend(Thread.State.WAITING, NEVER);
  }
}
