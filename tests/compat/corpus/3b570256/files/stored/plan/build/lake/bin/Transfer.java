package dr;

import dr.Manifest.Entry;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.io.IOUtils;
import org.apache.hadoop.io.SequenceFile;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapreduce.Job;
import org.apache.hadoop.tools.CopyListingFileStatus;
import org.apache.hadoop.tools.DistCp;
import org.apache.hadoop.tools.DistCpConstants;
import org.apache.hadoop.tools.DistCpOptions;
import org.apache.hadoop.util.GenericOptionsParser;

/**
 * Gives DistCp the files of a manifest to copy between HDFS and a bucket, for bin/backup.
 *
 * <p>An object is named after its file's inode and contents, and not after its path. By path,
 * DistCp would miss a file that was replaced by one of the same length, send a renamed folder
 * again, and write folder markers, which some stores neither version nor unlock.
 */
public final class Transfer extends DistCp {
    /** The source of each path below the target. */
    private final Map<String, FileStatus> sources;

    @SuppressWarnings("deprecation") // Older versions lack withSkipCRC, the new name of withCRC.
    private Transfer(Configuration settings, Path from, Path to, Map<String, FileStatus> sources)
            throws Exception {
        // Direct writes leave no temporary object, which a versioned bucket would keep.
        super(settings, new DistCpOptions.Builder(from, to)
                .withSyncFolder(true).withCRC(true).withDirectWrite(true).build());
        this.sources = sources;
    }

    @Override
    protected Path createInputFileListing(Job job) throws IOException {
        Configuration settings = job.getConfiguration();
        Path listing = getFileListingPath();
        long bytes = 0;
        try (SequenceFile.Writer out = SequenceFile.createWriter(settings,
                SequenceFile.Writer.file(listing), SequenceFile.Writer.keyClass(Text.class),
                SequenceFile.Writer.valueClass(CopyListingFileStatus.class),
                SequenceFile.Writer.compression(SequenceFile.CompressionType.NONE))) {
            for (Map.Entry<String, FileStatus> item : sources.entrySet()) {
                long length = item.getValue().getLen();
                CopyListingFileStatus source = new CopyListingFileStatus(item.getValue());
                source.setChunkLength(length);
                out.append(new Text(item.getKey()), source);
                out.sync();
                bytes += length;
            }
        }
        settings.set(DistCpConstants.CONF_LABEL_LISTING_FILE_PATH, listing.toString());
        settings.setLong(DistCpConstants.CONF_LABEL_TOTAL_BYTES_TO_BE_COPIED, bytes);
        settings.setLong(DistCpConstants.CONF_LABEL_TOTAL_NUMBER_OF_RECORDS, sources.size());
        System.out.println("Copying " + sources.size() + " files of " + bytes + " bytes.");
        return listing;
    }

    private static String objectName(Entry file) {
        return String.join("-", file.get("inode"), file.get("mtime"), file.get("length"),
                file.get("crc32c"));
    }

    private static FileStatus status(Entry file, Path path) {
        return new FileStatus(Long.parseLong(file.get("length")), false, 0, 0, 0, path);
    }

    private static SortedMap<String, Entry> read(String manifest) throws IOException {
        try (InputStream in = new FileInputStream(manifest)) {
            return Manifest.read(in);
        }
    }

    /** Writes run/manifest, run/objects and the list of the unused objects into `work`. */
    private static void send(Configuration settings, Path snapshot, Path target, String work,
            String earlier) throws Exception {
        Manifest source = new Manifest(snapshot.toString());
        Map<String, Entry> entries =
                source.list(new File(earlier).exists() ? read(earlier) : new TreeMap<>());
        for (Map.Entry<String, Entry> item : entries.entrySet()) {
            // DistCp decrypts what it reads, so the bucket would hold plain text.
            if (!item.getValue().isFile() && !item.getValue().get("key").isEmpty()) {
                throw new IOException(item.getKey() + " is in an encryption zone, which this job "
                        + "cannot keep encrypted. Back it up with a product that can.");
            }
        }
        FileSystem store = target.getFileSystem(settings);
        Map<String, Long> unused = new TreeMap<>();
        for (FileStatus it : store.exists(target) ? store.listStatus(target) : new FileStatus[0]) {
            unused.put(it.getPath().getName(), it.getLen());
        }
        List<String> objects = new ArrayList<>();
        Map<String, FileStatus> closed = new TreeMap<>();
        List<Entry> open = new ArrayList<>();
        entries.forEach((name, entry) -> {
            if (!entry.isFile()) {
                return;
            }
            objects.add(objectName(entry) + " " + entry.get("length"));
            // A copy that fails may leave a shorter object.
            if (Long.valueOf(entry.get("length")).equals(unused.remove(objectName(entry)))) {
                return;
            }
            if (entry.get("open").isEmpty()) {
                closed.put("/" + objectName(entry), status(entry, source.path(name)));
            } else {
                open.add(entry);
            }
        });
        // DistCp would stop at the length that the NameNode knows.
        FileSystem files = snapshot.getFileSystem(settings);
        Manifest.inParallel(open, file -> IOUtils.copyBytes(files.open(new Path(file.get("open"))),
                store.create(new Path(target, objectName(file))),
                Long.parseLong(file.get("length")), true));
        if (!closed.isEmpty()) {
            new Transfer(settings, snapshot, target, closed).execute();
        }
        try (OutputStream out = new FileOutputStream(work + "/run/manifest")) {
            Manifest.write(entries, out);
        }
        Files.write(Paths.get(work, "run/objects"), objects);
        Files.write(Paths.get(work, "unused"), unused.keySet());
    }

    private static void receive(Configuration settings, Path folder, Path source, String manifest)
            throws Exception {
        SortedMap<String, Entry> entries = read(manifest);
        Map<String, FileStatus> sources = new TreeMap<>();
        entries.forEach((name, entry) -> {
            if (entry.isFile()) {
                sources.put(name.substring(1), status(entry, new Path(source, objectName(entry))));
            }
        });
        Manifest target = new Manifest(folder.toString());
        target.prepare(entries);
        if (!sources.isEmpty()) {
            new Transfer(settings, source, folder, sources).execute();
        }
        target.apply(entries);
    }

    /** Also deletes the snapshots, which would keep the disks full, and the folder's quotas. */
    private static void clear(DistributedFileSystem files, Path folder) throws IOException {
        files.mkdirs(folder);
        files.allowSnapshot(folder);
        for (FileStatus snapshot : files.listStatus(new Path(folder, ".snapshot"))) {
            files.deleteSnapshot(folder, snapshot.getPath().getName());
        }
        for (FileStatus child : files.listStatus(folder)) {
            files.delete(child.getPath(), true);
        }
        files.setQuota(folder, -1, -1);
    }

    private static void act(String[] arguments) throws Exception {
        Configuration settings = new HdfsConfiguration();
        String[] words = new GenericOptionsParser(settings, arguments).getRemainingArgs();
        DistributedFileSystem files = (DistributedFileSystem) FileSystem.get(settings);
        Path folder = files.makeQualified(new Path(words[1]));
        if (words[0].equals("send")) {
            String name = words[5];
            Path snapshot = new Path(folder, ".snapshot/" + name);
            files.allowSnapshot(folder);
            // A run that failed has left its snapshot.
            if (files.exists(snapshot)) {
                files.deleteSnapshot(folder, name);
            }
            files.createSnapshot(folder, name);
            send(settings, snapshot, new Path(words[2]), words[3], words[4]);
            files.deleteSnapshot(folder, name);
        } else if (words[0].equals("receive")) {
            receive(settings, folder, new Path(words[2]), words[3]);
        } else {
            clear(files, folder);
        }
    }

    public static void main(String[] arguments) {
        try {
            act(arguments);
            System.exit(0);
        } catch (Exception error) {
            error.printStackTrace();
            System.exit(1);
        }
    }
}
