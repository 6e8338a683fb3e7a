import java.io.IOException;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.mapreduce.InputFormat;
import org.apache.hadoop.mapreduce.InputSplit;
import org.apache.hadoop.mapreduce.JobContext;
import org.apache.hadoop.mapreduce.MRJobConfig;
import org.apache.hadoop.mapreduce.RecordReader;
import org.apache.hadoop.mapreduce.TaskAttemptContext;
import org.apache.hadoop.util.ReflectionUtils;

/**
 * Gives DistCp the number of maps of its option -m. Without YARN, Hadoop's
 * LocalClientProtocolProvider resets that number to one, and no setting prevents it.
 */
public final class ParallelMaps extends InputFormat<Object, Object> {
    // DistCp's classes are named as text, because `hadoop classpath` does not have them.
    private static final String USUAL_FORMAT =
            "org.apache.hadoop.tools.mapred.UniformSizeInputFormat";
    private static final int DEFAULT_MAPS = 20;

    @Override
    public List<InputSplit> getSplits(JobContext job) throws IOException, InterruptedException {
        Configuration settings = job.getConfiguration();
        settings.setInt(MRJobConfig.NUM_MAPS, settings.getInt("distcp.max.maps", DEFAULT_MAPS));
        // The job's settings are stored after this call, so its tasks never need this class.
        settings.set(MRJobConfig.INPUT_FORMAT_CLASS_ATTR, USUAL_FORMAT);
        Class<?> usual = settings.getClass(MRJobConfig.INPUT_FORMAT_CLASS_ATTR, null);
        return ((InputFormat<?, ?>) ReflectionUtils.newInstance(usual, settings)).getSplits(job);
    }

    @Override
    public RecordReader<Object, Object> createRecordReader(
            InputSplit split, TaskAttemptContext task) {
        throw new IllegalStateException("The tasks must read with " + USUAL_FORMAT);
    }
}
