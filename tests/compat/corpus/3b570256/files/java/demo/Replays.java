package demo;

import hadr.Fuzz;
import java.nio.file.Paths;

/** Uses what 3b570256 added to the documented Java API. It must compile. */
public class Replays {
  static void test() {
    Fuzz.program(Replays.class, "{hadr.name}").assertReplays(Paths.get("findings"));
  }
}
