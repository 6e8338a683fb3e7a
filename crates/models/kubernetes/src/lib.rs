//! The Kubernetes model: the control plane on etcd, and kubelets that run the processes of any
//! other system as pods. See docs/systems/kubernetes.md.

mod api;
mod apiserver;
mod back_off;
mod clients;
mod component;
mod controllers;
mod election;
mod events;
mod informer;
pub mod invariants;
pub mod keys;
mod kubectl;
mod kubelet;
mod layout;
mod objects;
mod scheduler;
pub mod system;
#[cfg(test)]
mod tests;
mod values;
mod waits;
