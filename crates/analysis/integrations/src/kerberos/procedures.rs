//! The safe order in which to add a KDC.

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::Usage;

pub(super) const USAGES: &[Usage] =
    &[Usage::new(&ADD_KDC, &["kerberos/one-kdc", "kerberos/kdcs-in-one-site"]).adding(&["kdc"])];

const ADD_KDC: Procedure = Procedure {
    title: StaticPhrase::new("add a replica KDC", "添加副本 KDC"),
    hazard: StaticPhrase::new(
        "A KDC without the realm's database rejects the clients that reach it.",
        "没有域数据库的 KDC 会拒绝连到它的客户端。",
    ),
    steps: &[
        StaticPhrase::new(
            "Give the new host its host keytab, and copies of the primary's configuration and \
             stash file. Do not create a new realm there.",
            "为新主机准备它的主机 keytab，以及主 KDC 的配置和主密钥文件的副本。不要在那里新建域。",
        ),
        StaticPhrase::new(
            "Copy the database with `kdb5_util dump` and `kprop`, and schedule that.",
            "用 `kdb5_util dump` 和 `kprop` 复制数据库，并设为定时任务。",
        ),
        StaticPhrase::new(
            "Start the new KDC, and test `kinit` with a krb5.conf that lists only it.",
            "启动新的 KDC，用只列出它的 krb5.conf 测试 `kinit`。",
        ),
        StaticPhrase::new("Add it to every krb5.conf.", "把它加入每个 krb5.conf。"),
    ],
    tried_on: None,
};
