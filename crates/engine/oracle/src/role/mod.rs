//! Properties of HA roles. See ZKFC's state check, HADOOP-10251 and HADOOP-8217.

pub mod belief;
pub mod calm;
pub mod led_again;
pub mod one_effect;
pub mod outlives;
