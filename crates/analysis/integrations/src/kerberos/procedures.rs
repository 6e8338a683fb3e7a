//! The safe order in which to add a KDC.

use hadr_check::Procedure;

use crate::procedures::Usage;

pub(super) const USAGES: &[Usage] =
    &[Usage::new(&ADD_KDC, &["kerberos/one-kdc", "kerberos/kdcs-in-one-site"]).adding(&["kdc"])];

const ADD_KDC: Procedure = Procedure {
    title: "add a replica KDC",
    hazard: "A KDC without the realm's database rejects the clients that reach it.",
    steps: &[
        "Give the new host its host keytab, and copies of the primary's configuration and stash \
         file. Do not create a new realm there.",
        "Copy the database with `kdb5_util dump` and `kprop`, and schedule that.",
        "Start the new KDC, and test `kinit` with a krb5.conf that lists only it.",
        "Add it to every krb5.conf.",
    ],
    tried_on: None,
};
