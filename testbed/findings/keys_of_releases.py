"""Whether a key that `keys/other-release` gives to one release stands in the jars of the other.

Arguments: the class paths of Hadoop 3.3.6 and of 3.4.1. A key that is put together of parts stands in no class.
"""
import pathlib, sys, zipfile

def contents(class_path):
    jars = map(zipfile.ZipFile, class_path.split(":"))
    return b"".join(jar.read(name) for jar in jars for name in jar.namelist() if name.endswith(".class"))

def has(release, key):
    return len(key).to_bytes(2, "big") + key.encode() in classes[release]  # a constant begins with its length

classes = dict(zip(["3.3", "3.4"], map(contents, sys.argv[1:])))
lines = (pathlib.Path(__file__).parents[2] / "crates/analysis/integrations/src/hdfs/rules/hadoop-keys.txt").read_text().splitlines()
keys = [line.split() for line in lines if " " in line and not line.startswith("#")]
print(len(keys), "keys;", sum(has(own, key) for key, own in keys), "stand in their own release's classes")
print("in the other's:", [key for key, own in keys for other in classes if other != own and has(other, key)])
