//! Makes Cargo rebuild this crate when a template is added or changed.

fn main() {
    println!("cargo::rerun-if-changed=templates");
}
