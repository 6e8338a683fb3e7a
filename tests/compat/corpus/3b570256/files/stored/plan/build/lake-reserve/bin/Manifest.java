package dr;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.CheckedInputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.QuotaUsage;
import org.apache.hadoop.fs.StorageType;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclUtil;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.DistributedFileSystem.HdfsDataOutputStreamBuilder;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.protocol.HdfsConstants;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.io.IOUtils;
import org.apache.hadoop.util.PureJavaCrc32C;

/**
 * Lists, compares and applies the contents and metadata of a folder; bin/manifest has the usage.
 * A manifest has a line for each path, whose values are URL-encoded and so the same in any locale.
 */
public final class Manifest {
    private static final List<String> FIELDS = Arrays.asList("type", "length", "crc32c", "owner",
            "group", "mode", "acl", "xattrs", "mtime", "quotas", "replication", "storage", "ec",
            "key", "atime", "inode", "open");
    // A faithful copy differs in the last three fields.
    private static final List<String> COMPARED = FIELDS.subList(0, FIELDS.indexOf("atime"));
    private static final String HEADER = "path\t" + String.join("\t", FIELDS);
    private static final String END = "end";
    private static final String REPLICATION = "replication";
    private static final int THREADS = 16;
    private static final int BUFFER_BYTES = 65536;

    private final FileSystem files;
    private final Path root;

    /** Work on one item. */
    interface Task<T> {
        void run(T item) throws IOException;
    }

    /** The fields of one path. A field that does not apply is empty. */
    static final class Entry {
        private final String[] values = new String[FIELDS.size()];

        String get(String field) {
            String value = values[FIELDS.indexOf(field)];
            return value == null ? "" : value;
        }

        void set(String field, Object value) {
            values[FIELDS.indexOf(field)] = value.toString();
        }

        boolean isFile() {
            return get("type").equals("file");
        }

        boolean equalsIn(Entry other, String... fields) {
            return other != null
                    && Arrays.stream(fields).allMatch(field -> get(field).equals(other.get(field)));
        }
    }

    Manifest(String folder) throws IOException {
        Configuration settings = new HdfsConfiguration();
        // The DataNodes then derive the CRC of the whole file from the CRCs that they store.
        settings.set("dfs.checksum.combine.mode", "COMPOSITE_CRC");
        files = new Path(folder).getFileSystem(settings);
        root = files.makeQualified(new Path(folder));
    }

    /** A name is `.` for the folder itself, and starts with `./` below it. */
    Path path(String name) {
        return new Path(root.toUri().getScheme(), root.toUri().getAuthority(),
                root.toUri().getPath() + name.substring(1));
    }

    private DistributedFileSystem hdfs() {
        return (DistributedFileSystem) files;
    }

    /** Takes the checksums of unchanged files from `earlier`. */
    SortedMap<String, Entry> list(Map<String, Entry> earlier) throws IOException {
        SortedMap<String, Entry> entries = new ConcurrentSkipListMap<>();
        Map<String, FileStatus> level = Collections.singletonMap(".", files.getFileStatus(root));
        while (!level.isEmpty()) {
            Map<String, FileStatus> next = new ConcurrentSkipListMap<>();
            inParallel(level.entrySet(), item -> {
                String name = item.getKey();
                entries.put(name, describe(item.getValue(), earlier.get(name)));
                if (item.getValue().isDirectory()) {
                    for (FileStatus child : files.listStatus(path(name))) {
                        next.put(name + "/" + child.getPath().getName(), child);
                    }
                }
            });
            level = next;
        }
        return entries;
    }

    private Entry describe(FileStatus status, Entry earlier) throws IOException {
        Entry entry = metadata(status);
        if (status.isDirectory()) {
            return entry;
        }
        entry.set("length", status.getLen());
        // The NameNode does not know how much a writer has added to its last block, and a snapshot
        // hides those bytes. Only a read of the live file finds them.
        // A snapshot may also keep the short length of a file that has been closed since.
        boolean wasLonger = entry.equalsIn(earlier, "inode") && !earlier.get("open").isEmpty()
                && Long.parseLong(earlier.get("length")) > status.getLen();
        Path live = status instanceof HdfsFileStatus ? liveIfOpen(status, wasLonger) : null;
        if (live != null) {
            entry.set("open", live.toUri().getPath());
            readContents(live, entry);
        } else if (status instanceof HdfsFileStatus
                && entry.equalsIn(earlier, "inode", "mtime", "length", "open")) {
            entry.set("crc32c", earlier.get("crc32c"));
        } else {
            // The file may have been closed since its folder was listed.
            entry.set("length", files.getFileStatus(status.getPath()).getLen());
            // In an encryption zone, the DataNodes have only the CRCs of the encrypted bytes.
            FileChecksum sum =
                    status.isEncrypted() ? null : files.getFileChecksum(status.getPath());
            if (sum != null && sum.getAlgorithmName().equals("COMPOSITE-CRC32C")) {
                entry.set("crc32c", Integer.toHexString(ByteBuffer.wrap(sum.getBytes()).getInt()));
            } else {
                readContents(status.getPath(), entry);
            }
        }
        return entry;
    }

    private Path liveIfOpen(FileStatus status, boolean wasOpen) throws IOException {
        long inode = ((HdfsFileStatus) status).getFileId();
        Path live = new Path("/.reserved/.inodes/" + inode);
        try {
            // The id of a deleted file leads to whichever file now has its name.
            boolean isOpen = (wasOpen || !hdfs().isFileClosed(live))
                    && inode == ((HdfsFileStatus) files.getFileStatus(live)).getFileId();
            return isOpen ? live : null;
        } catch (FileNotFoundException onlyInSnapshot) {
            return null;
        }
    }

    private void readContents(Path path, Entry entry) throws IOException {
        PureJavaCrc32C crc = new PureJavaCrc32C();
        try (InputStream in = new CheckedInputStream(files.open(path), crc)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long length = 0;
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                length += count;
            }
            entry.set("length", length);
            entry.set("crc32c", Long.toHexString(crc.getValue()));
        }
    }

    Entry metadata(FileStatus status) throws IOException {
        Entry entry = new Entry();
        entry.set("type", status.isDirectory() ? "folder" : "file");
        // An object store has no other metadata.
        if (!(status instanceof HdfsFileStatus)) {
            return entry;
        }
        HdfsFileStatus own = (HdfsFileStatus) status;
        Path path = status.getPath();
        entry.set("owner", status.getOwner());
        entry.set("group", status.getGroup());
        entry.set("mode", Integer.toOctalString(status.getPermission().toShort()));
        if (status.hasAcl()) {
            entry.set("acl", AclEntry.aclSpecToString(AclUtil.getAclFromPermAndEntries(
                    status.getPermission(), files.getAclStatus(path).getEntries())));
        }
        List<String> attributes = new ArrayList<>();
        for (Map.Entry<String, byte[]> it : new TreeMap<>(files.getXAttrs(path)).entrySet()) {
            byte[] value = it.getValue() == null ? new byte[0] : it.getValue();
            attributes.add(encode(it.getKey()) + ":" + Base64.getEncoder().encodeToString(value));
        }
        entry.set("xattrs", String.join(",", attributes));
        entry.set("mtime", status.getModificationTime());
        entry.set("atime", status.getAccessTime());
        entry.set("inode", own.getFileId());
        entry.set("storage", own.getStoragePolicy() == 0 ? HdfsConstants.HOT_STORAGE_POLICY_NAME
                : HdfsConstants.StoragePolicy.valueOf(own.getStoragePolicy()));
        if (own.getErasureCodingPolicy() != null) {
            entry.set("ec", own.getErasureCodingPolicy().getName());
        } else if (status.isFile()) {
            entry.set("replication", status.getReplication());
        }
        if (status.isDirectory()) {
            // The top of a snapshot does not have its folder's quotas.
            boolean isSnapshot = !path.isRoot() && path.getParent().getName().equals(".snapshot");
            Path folder = isSnapshot ? path.getParent().getParent() : path;
            entry.set("quotas", quotas(files.getQuotaUsage(folder)));
            entry.set("key", status.isEncrypted() ? hdfs().getEZForPath(folder).getKeyName() : "");
        }
        return entry;
    }

    private static String quotas(QuotaUsage usage) {
        Map<String, Long> limits = new TreeMap<>();
        limits.put("names", usage.getQuota());
        limits.put("space", usage.getSpaceQuota());
        for (StorageType type : StorageType.getTypesSupportingQuota()) {
            limits.put(type.name(), usage.getTypeQuota(type));
        }
        List<String> set = new ArrayList<>();
        limits.forEach((kind, limit) -> {
            if (limit >= 0 && limit < Long.MAX_VALUE) {
                set.add(kind + ":" + limit);
            }
        });
        return String.join(",", set);
    }

    /** Parses `KEY:VALUE,...`. */
    private static Map<String, String> pairs(String text) throws IOException {
        Map<String, String> pairs = new HashMap<>();
        for (String pair : text.isEmpty() ? new String[0] : text.split(",")) {
            pairs.put(decode(pair.split(":", 2)[0]), pair.split(":", 2)[1]);
        }
        return pairs;
    }

    /** Sets what a file takes from its folder when it is written. Parents come first. */
    void prepare(SortedMap<String, Entry> entries) throws IOException {
        for (Map.Entry<String, Entry> item : entries.entrySet()) {
            Path path = path(item.getKey());
            Entry wanted = item.getValue();
            if (wanted.isFile()) {
                continue;
            }
            files.mkdirs(path);
            // No user may read the files before they have their own permissions.
            files.setPermission(path, new FsPermission("700"));
            Entry found = metadata(files.getFileStatus(path));
            setPolicies(path, wanted, found);
        }
    }

    /** Sets only the policies that differ, so that an inherited one stays inherited. */
    void setPolicies(Path path, Entry wanted, Entry found) throws IOException {
        if (!wanted.equalsIn(found, "storage")) {
            files.setStoragePolicy(path, wanted.get("storage"));
        }
        String policy = wanted.get("ec");
        if (wanted.equalsIn(found, "ec")) {
            return;
        }
        if (!policy.isEmpty()) {
            hdfs().enableErasureCodingPolicy(policy);
        }
        if (!wanted.isFile()) {
            hdfs().setErasureCodingPolicy(path, policy.isEmpty() ? REPLICATION : policy);
            return;
        }
        // HDFS cannot change the erasure coding of a file that exists.
        Path copy = new Path(path.getParent(), "._RECODING_" + found.get("inode"));
        HdfsDataOutputStreamBuilder builder = hdfs().createFile(copy).overwrite(true);
        builder = policy.isEmpty() ? builder.replicate() : builder.ecPolicyName(policy);
        IOUtils.copyBytes(files.open(path), builder.build(), BUFFER_BYTES, true);
        hdfs().rename(copy, path, Options.Rename.OVERWRITE);
        setPolicies(path, wanted, metadata(files.getFileStatus(path)));
    }

    void apply(SortedMap<String, Entry> entries) throws IOException {
        for (Map.Entry<String, Entry> item : entries.entrySet()) {
            Path path = path(item.getKey());
            setPolicies(path, item.getValue(), metadata(files.getFileStatus(path)));
        }
        inParallel(entries.entrySet(), item -> {
            if (item.getValue().isFile()) {
                setMetadata(path(item.getKey()), item.getValue());
            }
        });
        // A folder opens only after all that it holds is protected. Its quota could also refuse a
        // change to its files.
        for (Map.Entry<String, Entry> item : new TreeMap<>(entries).descendingMap().entrySet()) {
            if (!item.getValue().isFile()) {
                setMetadata(path(item.getKey()), item.getValue());
            }
        }
    }

    void setMetadata(Path path, Entry wanted) throws IOException {
        Entry found = metadata(files.getFileStatus(path));
        files.setOwner(path, wanted.get("owner"), wanted.get("group"));
        if (!found.get("acl").isEmpty()) {
            files.removeAcl(path);
        }
        if (!wanted.get("acl").isEmpty()) {
            files.setAcl(path, AclEntry.parseAclSpec(wanted.get("acl"), true));
        }
        files.setPermission(path, new FsPermission(Short.parseShort(wanted.get("mode"), 8)));
        for (String name : pairs(found.get("xattrs")).keySet()) {
            files.removeXAttr(path, name);
        }
        for (Map.Entry<String, String> it : pairs(wanted.get("xattrs")).entrySet()) {
            files.setXAttr(path, it.getKey(), Base64.getDecoder().decode(it.getValue()));
        }
        if (!wanted.equalsIn(found, "replication")) {
            files.setReplication(path, Short.parseShort(wanted.get("replication")));
        }
        Map<String, String> quotas = pairs(found.get("quotas"));
        quotas.replaceAll((kind, limit) -> String.valueOf(HdfsConstants.QUOTA_RESET));
        quotas.putAll(pairs(wanted.get("quotas")));
        for (Map.Entry<String, String> quota : quotas.entrySet()) {
            long limit = Long.parseLong(quota.getValue());
            if (quota.getKey().equals("names")) {
                hdfs().setQuota(path, limit, HdfsConstants.QUOTA_DONT_SET);
            } else if (quota.getKey().equals("space")) {
                hdfs().setQuota(path, HdfsConstants.QUOTA_DONT_SET, limit);
            } else {
                hdfs().setQuotaByStorageType(path, StorageType.valueOf(quota.getKey()), limit);
            }
        }
        files.setTimes(path, Long.parseLong(wanted.get("mtime")),
                Long.parseLong(wanted.get("atime")));
    }

    private static int compare(Map<String, Entry> source, Map<String, Entry> copy,
            List<String> ignored, Writer out) throws IOException {
        Map<String, Entry> all = new TreeMap<>(copy);
        all.putAll(source);
        int differences = 0;
        for (String name : all.keySet()) {
            Entry expected = source.get(name);
            Entry found = copy.get(name);
            if (expected == null || found == null) {
                out.write(name + (found == null ? ": missing\n" : ": only in the copy\n"));
                differences++;
                continue;
            }
            for (String field : COMPARED) {
                // Taking a snapshot changes the time of its folder.
                boolean isTopsTime = name.equals(".") && field.equals("mtime");
                if (!isTopsTime && !ignored.contains(field) && !expected.equalsIn(found, field)) {
                    out.write(String.format("%s: %s is '%s', but should be '%s'%n",
                            name, field, found.get(field), expected.get(field)));
                    differences++;
                }
            }
        }
        out.write(all.size() + " paths compared, " + differences + " differences\n");
        out.flush();
        return differences == 0 ? 0 : 1;
    }

    static void write(Map<String, Entry> entries, OutputStream stream) throws IOException {
        Writer out = new OutputStreamWriter(stream, UTF_8);
        out.write(HEADER + "\n");
        for (Map.Entry<String, Entry> item : entries.entrySet()) {
            out.write(encode(item.getKey()));
            for (String field : FIELDS) {
                out.write("\t" + encode(item.getValue().get(field)));
            }
            out.write("\n");
        }
        out.write(END + "\n");
        out.flush();
    }

    static SortedMap<String, Entry> read(InputStream stream) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(stream, UTF_8));
        if (!HEADER.equals(in.readLine())) {
            throw new IOException("the input is no manifest; make one with `manifest list`");
        }
        SortedMap<String, Entry> entries = new TreeMap<>();
        for (String line = in.readLine(); !END.equals(line); line = in.readLine()) {
            String[] values = line == null ? new String[] {""} : line.split("\t", -1);
            String name = decode(values[0]);
            // A manifest that was cut short would hide missing files, and `..` leaves the folder.
            boolean isInside = (name + "/").startsWith("./") && !(name + "/").contains("/../");
            if (values.length != FIELDS.size() + 1 || !isInside) {
                throw new IOException("the manifest is damaged at line " + (entries.size() + 2));
            }
            Entry entry = new Entry();
            for (int index = 0; index < FIELDS.size(); index++) {
                entry.set(FIELDS.get(index), decode(values[index + 1]));
            }
            entries.put(name, entry);
        }
        return entries;
    }

    private static String encode(String text) throws IOException {
        return URLEncoder.encode(text, "UTF-8").replace("%2F", "/");
    }

    private static String decode(String text) throws IOException {
        return URLDecoder.decode(text, "UTF-8");
    }

    static <T> void inParallel(Iterable<T> items, Task<T> task) throws IOException {
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<?>> results = new ArrayList<>();
            for (T item : items) {
                results.add(pool.submit(() -> {
                    task.run(item);
                    return null;
                }));
            }
            for (Future<?> result : results) {
                result.get();
            }
        } catch (ExecutionException | InterruptedException error) {
            throw new IOException(error.getMessage(), error);
        } finally {
            pool.shutdownNow();
        }
    }

    private static int run(List<String> words) throws IOException {
        Map<String, Entry> none = Collections.emptyMap();
        String action = words.size() < 2 ? "" : words.get(0);
        if (action.equals("compare") && words.size() > 2
                && COMPARED.containsAll(words.subList(3, words.size()))) {
            Map<String, Entry> source = words.get(1).equals("-") ? read(System.in)
                    : new Manifest(words.get(1)).list(none);
            return compare(source, new Manifest(words.get(2)).list(none),
                    words.subList(3, words.size()), new OutputStreamWriter(System.out, UTF_8));
        } else if (action.equals("list") && words.size() == 2) {
            write(new Manifest(words.get(1)).list(none), System.out);
        } else if (action.equals("prepare") && words.size() == 2) {
            new Manifest(words.get(1)).prepare(read(System.in));
        } else if (action.equals("apply") && words.size() == 2) {
            new Manifest(words.get(1)).apply(read(System.in));
        } else {
            throw new IOException("see the usage in bin/manifest. The fields are " + COMPARED);
        }
        return System.out.checkError() ? 2 : 0;
    }

    public static void main(String[] arguments) {
        try {
            System.exit(run(Arrays.asList(arguments)));
        } catch (IOException | RuntimeException error) {
            System.err.println("manifest: " + error);
            System.exit(2);
        }
    }
}
