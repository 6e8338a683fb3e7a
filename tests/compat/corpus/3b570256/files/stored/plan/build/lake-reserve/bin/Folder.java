package dr;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.client.HdfsDataInputStream;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.hdfs.protocol.OpenFileEntry;
import org.apache.hadoop.hdfs.protocol.OpenFilesIterator.OpenFilesType;
import org.apache.hadoop.hdfs.protocol.SnapshotDiffReport.DiffReportEntry;

/** A folder or snapshot in HDFS. As in a manifest, a name is `.` or starts with `./`. */
final class Folder {
    private static final String[] METADATA = {"owner", "group", "mode", "acl", "xattrs", "mtime",
        "quotas", "replication", "storage", "ec"};
    private static final int CLOSE_LIMIT_S = 300;

    final DistributedFileSystem hdfs;
    private final Manifest manifest;

    /** Visits a path, and returns whether to enter it if it is a folder. */
    interface Visitor {
        boolean visit(String name, FileStatus status) throws IOException;
    }

    Folder(Path path, Configuration settings) throws IOException {
        // Hadoop caches this client, so the manifest also knows the other cluster's addresses.
        hdfs = (DistributedFileSystem) path.getFileSystem(settings);
        manifest = new Manifest(path.toString());
    }

    Folder snapshot(String name) throws IOException {
        return new Folder(path("./.snapshot/" + name), hdfs.getConf());
    }

    Path path(String name) {
        return manifest.path(name);
    }

    /** Null if the absolute path lies elsewhere. */
    String nameOf(String path) {
        String top = path(".").toUri().getPath();
        return path.startsWith(top + "/") ? "." + path.substring(top.length()) : null;
    }

    /** Null if it does not exist. */
    FileStatus status(String name) throws IOException {
        try {
            return hdfs.getFileStatus(path(name));
        } catch (FileNotFoundException missing) {
            return null;
        }
    }

    /** Empty if the folder does not exist. */
    Map<String, FileStatus> list(String folder) throws IOException {
        Map<String, FileStatus> children = new TreeMap<>();
        try {
            for (FileStatus child : hdfs.listStatus(path(folder))) {
                children.put(folder + "/" + child.getPath().getName(), child);
            }
        } catch (FileNotFoundException missing) {
            return Collections.emptyMap();
        }
        return children;
    }

    /** Visits the paths below a folder, in several threads. */
    void walk(String top, Visitor visitor) throws IOException {
        Set<String> level = Collections.singleton(top);
        while (!level.isEmpty()) {
            Set<String> next = ConcurrentHashMap.newKeySet();
            Manifest.inParallel(level, folder -> {
                for (Map.Entry<String, FileStatus> it : list(folder).entrySet()) {
                    if (visitor.visit(it.getKey(), it.getValue()) && it.getValue().isDirectory()) {
                        next.add(it.getKey());
                    }
                }
            });
            level = next;
        }
    }

    /** The empty name stands for the present. */
    List<DiffReportEntry> changes(String from, String to) throws IOException {
        return hdfs.getSnapshotDiffReport(path("."), from, to).getDiffList();
    }

    Set<String> openFiles() throws IOException {
        Set<String> names = new TreeSet<>();
        RemoteIterator<OpenFileEntry> all = hdfs.listOpenFiles(
                EnumSet.of(OpenFilesType.ALL_OPEN_FILES), path(".").toUri().getPath());
        while (all.hasNext()) {
            String name = nameOf(all.next().getFilePath());
            if (name != null) {
                names.add(name);
            }
        }
        return names;
    }

    /** Takes the open files from their writers, after which the NameNode knows their lengths. */
    void closeFiles() throws IOException {
        Set<String> open = openFiles();
        for (String name : open) {
            hdfs.recoverLease(path(name));
        }
        for (int waited = 0; !open.isEmpty(); waited++) {
            if (waited == CLOSE_LIMIT_S) {
                throw new IOException("these files are still open; repeat the command: " + open);
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            open = openFiles();
        }
    }

    static long inode(FileStatus status) {
        return ((HdfsFileStatus) status).getFileId();
    }

    HdfsDataInputStream open(Path path) throws IOException {
        return (HdfsDataInputStream) hdfs.open(path);
    }

    /** Opens the present state of a snapshot's file under any name. Null if it is deleted. */
    HdfsDataInputStream openLive(FileStatus status) throws IOException {
        Path path = new Path("/.reserved/.inodes/" + inode(status));
        try {
            // The id of a deleted file leads to whichever file now has its name.
            return inode(hdfs.getFileStatus(path)) == inode(status) ? open(path) : null;
        } catch (FileNotFoundException deleted) {
            return null;
        }
    }

    private Manifest.Entry metadata(String name) throws IOException {
        return manifest.metadata(hdfs.getFileStatus(path(name)));
    }

    boolean hasMetadata(String name, Folder source, FileStatus wanted) throws IOException {
        return source.manifest.metadata(wanted).equalsIn(metadata(name), METADATA);
    }

    /** Gives each of these paths the metadata that it has in `source`. */
    void takeMetadata(Folder source, NavigableMap<String, FileStatus> paths) throws IOException {
        Map<String, Manifest.Entry> wanted = new ConcurrentHashMap<>();
        Manifest.inParallel(paths.entrySet(), it ->
                wanted.put(it.getKey(), source.manifest.metadata(it.getValue())));
        // Files inherit the policies of their folders, so those come first.
        for (String name : paths.keySet()) {
            if (!wanted.get(name).isFile()) {
                manifest.setPolicies(path(name), wanted.get(name), metadata(name));
            }
        }
        Manifest.inParallel(paths.keySet(), name -> {
            if (wanted.get(name).isFile()) {
                update(name, wanted.get(name));
            }
        });
        // A folder opens only after all that it holds is protected.
        for (String name : paths.descendingKeySet()) {
            if (!wanted.get(name).isFile()) {
                update(name, wanted.get(name));
            }
        }
    }

    private void update(String name, Manifest.Entry wanted) throws IOException {
        Manifest.Entry found = metadata(name);
        if (!wanted.equalsIn(found, METADATA)) {
            manifest.setPolicies(path(name), wanted, found);
            manifest.setMetadata(path(name), wanted);
        }
    }
}
