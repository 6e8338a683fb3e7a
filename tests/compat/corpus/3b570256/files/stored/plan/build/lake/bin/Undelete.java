package dr;

import java.io.IOException;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.client.HdfsDataInputStream;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * Compares a folder with its snapshot for bin/snapshot, and gives the files that DistCp has copied
 * back their metadata. DistCp's own option would also reset that of the files that it skips.
 */
public final class Undelete {
    private final Folder live;
    private final Folder snapshot;
    private final Collection<String> problems = new ConcurrentSkipListSet<>();

    private Undelete(String folder, String name) throws IOException {
        live = new Folder(new Path(folder), new HdfsConfiguration());
        snapshot = live.snapshot(name);
    }

    /** The folders that were created again, and the files that are still as DistCp left them. */
    private NavigableMap<String, FileStatus> restored() throws IOException {
        String account = UserGroupInformation.getCurrentUser().getShortUserName();
        NavigableMap<String, FileStatus> restored = new ConcurrentSkipListMap<>();
        snapshot.walk(".", (name, wanted) -> {
            FileStatus found = live.status(name);
            if (found == null || found.isFile() != wanted.isFile()) {
                problems.add(name + " is missing.");
                return false;
            }
            boolean isCopy = found.getOwner().equals(account) && found.getLen() == wanted.getLen();
            if (Folder.inode(found) != Folder.inode(wanted) && (found.isDirectory() || isCopy)) {
                restored.put(name, wanted);
            }
            return true;
        });
        return restored;
    }

    private void checkMetadata() throws IOException {
        Manifest.inParallel(restored().entrySet(), it -> {
            if (!live.hasMetadata(it.getKey(), snapshot, it.getValue())) {
                problems.add(it.getKey() + " lacks its former metadata.");
            }
        });
    }

    /**
     * Finds the open files, older than the limit, with bytes that the NameNode has not learnt of
     * since this snapshot. No snapshot has those, and hsync does not report them.
     */
    private void checkOpenFiles(long limitS) throws IOException {
        long recentMs = System.currentTimeMillis() - 1000 * limitS;
        for (String name : live.openFiles()) {
            FileStatus then = snapshot.status(name);
            FileStatus now = live.status(name);
            // An erasure-coded file ignores hsync, and so has promised nothing before its close.
            if (now == null || now.isErasureCoded() || now.getModificationTime() > recentMs) {
                continue;
            }
            boolean hasGrown = then != null && Folder.inode(then) == Folder.inode(now)
                    && then.getLen() < now.getLen();
            try (HdfsDataInputStream in = live.open(now.getPath())) {
                if (!hasGrown && in.getVisibleLength() > now.getLen()) {
                    problems.add(name + " is open, and a deletion would keep at most "
                            + now.getLen() + " of its " + in.getVisibleLength() + " bytes.");
                }
            }
        }
    }

    private void apply() throws IOException {
        NavigableMap<String, FileStatus> restored = restored();
        live.takeMetadata(snapshot, restored);
        // A file that was deleted while it was open stays open in the snapshots.
        Manifest.inParallel(restored.entrySet(), it -> {
            FileStatus then = it.getValue();
            if (then.isFile() && !snapshot.hdfs.isFileClosed(then.getPath())) {
                System.out.println(live.path(it.getKey()) + " was open, so it lacks anything that"
                        + " followed its first " + then.getLen() + " bytes.");
            }
        });
    }

    /** DistCp would decrypt these files, and write them outside their zone. */
    private void refuseEncrypted() throws IOException {
        snapshot.walk(".", (name, wanted) -> {
            boolean isLost = wanted.isEncrypted() && live.status(name) == null;
            if (isLost) {
                problems.add(name + " is encrypted. Copy it back into its zone yourself first.");
            }
            return !isLost;
        });
    }

    /** `is-plain`, `apply` or `check FOLDER SNAPSHOT`, or `open-files FOLDER SNAPSHOT SECONDS`. */
    public static void main(String[] words) throws IOException {
        Undelete job = new Undelete(words[1], words[2]);
        if (words[0].equals("apply")) {
            job.apply();
        } else if (words[0].equals("is-plain")) {
            job.refuseEncrypted();
        } else if (words[0].equals("check")) {
            job.checkMetadata();
        } else {
            job.checkOpenFiles(Long.parseLong(words[3]));
        }
        job.problems.forEach(problem -> System.err.println(words[1] + problem.substring(1)));
        System.exit(job.problems.isEmpty() ? 0 : 1);
    }
}
