"""Runs a plan's bin/backup and bin/bucket.py against moto. `check` starts it in a namespace."""

import logging
import os
import shutil
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

import boto3
from botocore.exceptions import ClientError
from moto.server import ThreadedMotoServer

HERE = Path(__file__).parent
SCRIPTS = HERE / "../../crates/output/deploy/templates/common/bin"
PORT = 5055
STORE = {
    "AWS_ENDPOINT_URL": f"http://127.0.0.1:{PORT}",
    "AWS_REGION": "eu-west-1",
    "AWS_ACCESS_KEY_ID": "test",
    "AWS_SECRET_ACCESS_KEY": "test",
}
# No client may look for this machine's own keys, or use a proxy.
ISOLATED = {
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_CONFIG_FILE": os.devnull,
    "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
    "no_proxy": "127.0.0.1",
}


def hours_ago(hours: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600 * hours))


class Backups(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        os.environ.update(ISOLATED)
        logging.getLogger("werkzeug").setLevel(logging.ERROR)
        server = ThreadedMotoServer("127.0.0.1", PORT, verbose=False)
        server.start()
        cls.addClassCleanup(server.stop)

    def setUp(self) -> None:
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        for folder in ("bin", "backups", "data/files", "data/tables"):
            (self.root / folder).mkdir(parents=True)
        for name in ("backup", "bucket.py"):
            Path(shutil.copy(SCRIPTS / name, self.root / "bin")).chmod(0o755)
        for system in ("files", "tables"):
            shutil.copy(HERE / "backup-folder.sh", self.root / f"bin/backup-{system}.sh")
        self.bucket = self.root.name.replace("_", "0")
        self.set("store", **STORE)
        self.set("env.sh", CLUSTER="production", BACKUP_NOTES=".")
        self.set("backups/job", BUCKET=self.bucket, STORE_FILE="./store", SYSTEMS="files")
        self.set("backups/job", RETENTION_DAYS="7", IS_IMMUTABLE="true", LAG_LIMIT_S="7200")

    def set(self, path: str, **values: str) -> None:
        with (self.root / path).open("a") as file:
            file.writelines(f"{key}='{value}'\n" for key, value in values.items())

    def call(self, system: str, *words: str) -> subprocess.CompletedProcess[str]:
        command = [str(self.root / "bin/backup"), "job", system, *words]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def succeeds(self, system: str, *words: str) -> str:
        result = self.call(system, *words)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result.stdout.strip()

    def fails(self, message: str, system: str, *words: str) -> None:
        result = self.call(system, *words)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn(message, result.stdout + result.stderr)

    def take(self, system: str, run: str, **files: str) -> None:
        for path in (self.root / "data" / system).iterdir():
            path.unlink()
        for name, text in files.items():
            (self.root / "data" / system / name).write_text(text)
        self.succeeds(system, "take", run)

    def test_restores_a_locked_run_after_an_intrusion(self) -> None:
        self.succeeds("files", "create")
        self.succeeds("files", "claim")
        good, bad = hours_ago(3), hours_ago(1)
        self.take("files", good, kept="good", deleted="good")
        self.fails("the limit is 7200 s", "files", "lag")
        self.take("files", bad, kept="encrypted", note="pay")
        self.succeeds("files", "lag")

        s3 = boto3.client(
            "s3",
            endpoint_url=STORE["AWS_ENDPOINT_URL"],
            region_name=STORE["AWS_REGION"],
            aws_access_key_id="test",
            aws_secret_access_key="test",
        )
        versions = s3.list_object_versions(Bucket=self.bucket)["Versions"]
        protected = [it for it in versions if it["Key"] != "files/writer"]
        self.assertEqual(len(protected), 6, "four versions of files, and two states")
        for it in protected:
            with self.subTest(it["Key"]), self.assertRaisesRegex(ClientError, "AccessDenied"):
                s3.delete_object(Bucket=self.bucket, Key=it["Key"], VersionId=it["VersionId"])

        self.fails("a restore never replaces", "files", "restore", good)
        self.succeeds("files", "clear", good)
        self.succeeds("files", "restore", good)
        restored = {it.name: it.read_text() for it in (self.root / "data/files").iterdir()}
        self.assertEqual(restored, {"kept": "good", "deleted": "good"})
        self.fails("already restored", "files", "clear", good)

        self.set("env.sh", CLUSTER="standby")
        self.fails("holds the backups of production", "files", "take")

    def test_all_systems_choose_the_same_run(self) -> None:
        self.set("backups/job", SYSTEMS="files tables")
        self.succeeds("files", "create")
        yesterday, today = hours_ago(24), hours_ago(0)
        for system in ("files", "tables"):
            self.succeeds(system, "claim")
            self.take(system, yesterday, data="old")
        self.take("tables", today, data="new")
        self.fails("already has the run", "tables", "take", today)
        self.fails("the limit is 7200 s", "tables", "lag")

        # The store's times are whole seconds. The damage starts while the files are being copied.
        last_good = hours_ago(0)
        time.sleep(1)
        self.take("files", today, data="new")
        self.assertEqual(self.succeeds("tables", "choose", last_good), yesterday)
        self.fails("has no run", "files", "verify", today, last_good)
        self.assertEqual(self.succeeds("tables", "choose", "latest"), today)

    def test_rejects_a_misspelt_immutability(self) -> None:
        self.set("backups/job", IS_IMMUTABLE="True")
        self.fails("must be true or false", "files", "create")


if __name__ == "__main__":
    unittest.main()
