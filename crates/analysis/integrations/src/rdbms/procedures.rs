//! The safe orders of changes to the database servers.

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(&ADD_REPLICA, &["statements/one-database"]).adding(&["database", "postgresql"]),
    Usage::new(&ADD_MANAGER, &["statements/one-database", "statements/manual-promotion"]),
    Usage::new(&CHANGE_GROUP, &["statements/even-group"]),
    Usage::new(&CHANGE_GROUP, TOO_MANY).only_if(|design, _| is_oversized(design, "database")),
    Usage::new(&LEAVE_DERBY, &["statements/embedded-derby"]),
    Usage::new(&CHANGE_URL, &["statements/successor-not-in-address"]),
];

const ADD_REPLICA: Procedure = Procedure {
    title: StaticPhrase::new("add a database replica", "添加数据库副本"),
    hazard: StaticPhrase::new(
        "A replica that does not start from a copy of the primary lacks its older data.",
        "不从主库的拷贝开始的副本会缺少较早的数据。",
    ),
    steps: &[
        StaticPhrase::new(
            "Prepare the primary: a replication user and, for MySQL or MariaDB, the binary log, \
             GTIDs and a server_id of its own.",
            "准备主库：创建复制用户；MySQL 或 MariaDB 还需要二进制日志、GTID 和自己的 server_id。",
        ),
        StaticPhrase::new(
            "Fill the new server from a consistent backup of the primary, such as one by \
             `pg_basebackup -R` or `mariabackup`. Under Patroni, start it with an empty data \
             directory instead.",
            "用主库的一致性备份（如 `pg_basebackup -R` 或 `mariabackup` \
             生成的备份）填充新服务器。使用 Patroni 时，改为以空的数据目录启动它。",
        ),
        StaticPhrase::new(
            "Start it read-only and with a server_id of its own, replicate from the position of \
             the backup, and wait until it has caught up.",
            "以只读方式和自己的 server_id 启动它，从备份的位置开始复制，并等它追平。",
        ),
        StaticPhrase::new(
            "Only then make commits wait for it, because they would block without a replica.",
            "然后才让提交等待它，因为没有副本时提交会阻塞。",
        ),
    ],
    tried_on: None,
};

const ADD_MANAGER: Procedure = Procedure {
    title: StaticPhrase::new("automate the failover of a database", "让数据库自动故障切换"),
    hazard: StaticPhrase::new(
        "After a promotion, an old primary that returns can still accept writes.",
        "副本被提升之后，恢复的旧主库仍可能接受写入。",
    ),
    steps: &[
        StaticPhrase::new(
            "Make every server start read-only, and set up the fencing of a failed primary.",
            "让每台服务器以只读方式启动，并配置对故障主库的隔离。",
        ),
        StaticPhrase::new(
            "Point the Metastores at an address that follows the primary, and restart them one \
             at a time.",
            "把 Metastore 指向始终跟随主库的地址，并逐个重启。",
        ),
        StaticPhrase::new(
            "Start the failover manager without automatic recovery, and try a planned switchover.",
            "启动故障切换管理器，暂不开启自动恢复，并试做一次计划内切换。",
        ),
        StaticPhrase::new("Enable automatic recovery.", "开启自动恢复。"),
    ],
    tried_on: None,
};

const CHANGE_GROUP: Procedure = Procedure {
    title: StaticPhrase::new(
        "add or remove a member of a database group",
        "添加或移除数据库组的成员",
    ),
    hazard: StaticPhrase::new(
        "A member that bootstraps forms a second group, whose writes diverge.",
        "以引导方式启动的成员会组成第二个组，两边的写入将不一致。",
    ),
    steps: &[
        StaticPhrase::new(
            "Back up the database, and check that every member is in sync.",
            "备份数据库，并确认每个成员都已同步。",
        ),
        StaticPhrase::new(
            "Change one member at a time. Start a new member with the addresses of the present \
             ones, and never bootstrap it. Shut a leaving member down cleanly, so that it no \
             longer counts for the quorum.",
            "每次只变更一个成员。新成员以现有成员的地址启动，切勿引导它。退出的成员须正常关闭，\
             使其不再计入多数派。",
        ),
        StaticPhrase::new(
            "Wait until all members are in sync. Then update the members' address lists and the \
             load balancers.",
            "等所有成员同步之后，再更新成员的地址列表和负载均衡器。",
        ),
    ],
    tried_on: None,
};

const LEAVE_DERBY: Procedure = Procedure {
    title: StaticPhrase::new("move the Metastore out of Derby", "把 Metastore 迁出 Derby"),
    hazard: StaticPhrase::new(
        "With only a new URL, the Metastore starts without any of its tables.",
        "若只改 URL，Metastore 启动时将没有任何表。",
    ),
    steps: &[
        StaticPhrase::new(
            "Stop Hive, and back up the folder metastore_db.",
            "停止 Hive，并备份 metastore_db 文件夹。",
        ),
        StaticPhrase::new(
            "Create the schema of the same Hive release in the new database with `schematool \
             -initSchema`.",
            "用 `schematool -initSchema` 在新数据库中创建同一 Hive 版本的表结构。",
        ),
        StaticPhrase::new(
            "Copy the rows of every table, including the sequences, and compare their counts.",
            "复制每张表的行（包括序列），并核对行数。",
        ),
        StaticPhrase::new(
            "Change the URL and the driver, run `schematool -validate`, and start the Metastore.",
            "修改 URL 和驱动，运行 `schematool -validate`，再启动 Metastore。",
        ),
    ],
    tried_on: None,
};

const CHANGE_URL: Procedure = Procedure {
    title: StaticPhrase::new("change the Metastores' JDBC URL", "修改 Metastore 的 JDBC URL"),
    hazard: StaticPhrase::new(
        "A URL that can reach a replica makes writes fail or diverge.",
        "可能连到副本的 URL 会使写入失败或不一致。",
    ),
    steps: &[
        StaticPhrase::new(
            "Connect with the new URL from a Metastore host, and check that you reach the primary.",
            "在一台 Metastore 主机上用新的 URL 连接，确认连到的是主库。",
        ),
        StaticPhrase::new(
            "Change the URL and restart the Metastores, one at a time.",
            "逐个修改 URL 并重启 Metastore。",
        ),
    ],
    tried_on: None,
};
