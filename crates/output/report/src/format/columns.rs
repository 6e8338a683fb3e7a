//! Aligns text in columns, like column(1). Cells may contain wide characters and colour codes.

use std::ops::RangeBounds;

use comfy_table::{CellAlignment, Table, presets};

/// Renders one line per row, with two spaces between columns.
pub fn table(rows: &[Vec<String>]) -> String {
    table_with_numbers(rows, 0..0)
}

/// Like [`table`], but aligns the columns whose indexes are in `numbers` to the right.
pub fn table_with_numbers(rows: &[Vec<String>], numbers: impl RangeBounds<usize>) -> String {
    let mut table = Table::new();
    table.force_no_tty().load_style(presets::NOTHING).add_rows(rows);
    for (index, column) in table.column_iter_mut().enumerate() {
        // The library makes an empty column one space wide.
        let is_empty = rows.iter().filter_map(|row| row.get(index)).all(String::is_empty);
        column.set_padding((0, if is_empty { 1 } else { 2 }));
        if numbers.contains(&index) {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    table.lines().map(|line| format!("{}\n", line.trim_end())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::paint::{Ink, Paint};

    #[test]
    fn aligns_by_the_width_on_a_terminal() {
        let red = Paint { colour: true }.with(Ink::Bad, "nn1");
        let rows = [&["", "北京", "7", "a"][..], &["", &red, "120"], &[]];
        let rows = rows.map(|row| Vec::from_iter(row.iter().map(ToString::to_string)));
        assert_eq!(table(&rows), format!("  北京  7    a\n  {red}   120\n\n"));
        assert_eq!(table_with_numbers(&rows, 2..3), format!("  北京    7  a\n  {red}   120\n\n"));
        assert_eq!(table(&[]), "");
    }
}
