//! Installs mimalloc in the `hadr` binary. Library users choose their own allocator.
//!
//! This is a separate crate so that allocation is optimized although the root package is not.

/// Fuzzing constantly forks and drops small worlds, and takes about 8 % longer with glibc's
/// allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
