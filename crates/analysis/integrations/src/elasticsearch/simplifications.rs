//! Where the model of Elasticsearch is simpler than the real software.

use hadr_text::StaticPhrase;

use crate::simplifications::Simplification;
use crate::simplifications::plan::has_limited_disk;

pub(super) const ALL: &[Simplification] = &[Simplification {
    rank: 320,
    applies: |plan| has_limited_disk(plan, "elasticsearch"),
    warning: StaticPhrase::new(
        "Elasticsearch moves shards off a node above the high watermark if another node has room; \
         the results assume that they stay, and count their files only through disk.used",
        "节点磁盘超过高水位时，只要其他节点有空间，Elasticsearch 就会迁走分片；本结果假定分片不迁\
         移，其文件只通过 disk.used 计入",
    ),
    limit: None,
}];

#[cfg(test)]
mod tests {
    use crate::simplifications::tests::case;

    #[test]
    fn elasticsearch_moves_no_shards() {
        let cluster = case("architectures/elasticsearch/elasticsearch");
        cluster.set("disk={capacity='100g',used='50g'}").warns("high watermark", &[cluster]);
    }
}
