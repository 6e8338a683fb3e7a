import java.time.Instant;
import org.apache.log4j.Layout;
import org.apache.log4j.spi.LoggingEvent;

/** Lines of a log with the microsecond in which they were written. */
public class Micros extends Layout {
    public String format(LoggingEvent event) {
        Instant now = Instant.now();
        long micros = now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
        return new StringBuilder().append(micros).append(' ').append(event.getRenderedMessage()).append('\n').toString();
    }

    public boolean ignoresThrowable() { return true; }

    public void activateOptions() {}
}
