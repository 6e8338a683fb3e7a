//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::AfterProcess;
use hadr_import::inventory::gaps::{Gap, up_to};
use hadr_text::StaticPhrase;

pub(super) const BROKERS: Gap = up_to(3, AfterProcess).because(StaticPhrase::new(
    "not every Kafka broker has a file",
    "并非每个 Kafka Broker 都有配置文件",
));
pub(super) const BROKERS_FOR_REPLICAS: Gap = up_to(0, AfterProcess).because(StaticPhrase::new(
    "the settings need more Kafka brokers than have a file",
    "配置所需的 Kafka Broker 多于有配置文件的数量",
));
pub(super) const CONTROLLERS: Gap = up_to(3, AfterProcess).because(StaticPhrase::new(
    "no file lists every KRaft controller",
    "没有文件列出所有 KRaft 控制器",
));
