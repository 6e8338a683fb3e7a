//! The syntax of the file formats that several systems use.

pub(crate) mod host_files;
pub(crate) mod json;
pub(crate) mod kubernetes_secrets;
pub(crate) mod lines;
pub(crate) mod options;
pub(crate) mod properties;
pub(crate) mod templates;
pub(crate) mod text;
pub(crate) mod xml;
pub(crate) mod yaml;
