//! Role: what must hold of who holds which role.
//!
//! Here: one property per file.
//! Never here: terms and logs; how long a service was away.
//! Modelled on: ZKFC's state check; HADOOP-10251, HADOOP-8217.

pub mod belief;
pub mod calm;
pub mod led_again;
pub mod one_effect;
pub mod outlives;
