//! Stands in for the module `host` on the platforms that have no engine.

pub(crate) fn check_file_size(_: u64) -> std::io::Result<()> {
    Ok(())
}

pub(crate) fn limits_mappings() -> bool {
    false
}

pub(crate) fn disable_core_dumps() {}

pub(crate) fn return_free_memory() {}

pub(crate) fn unpin_thread() {}
