//! Frees large values on another thread.

/// Frees a trace that the caller gave away. The caller need not wait for a large one.
pub(crate) fn release<T: Send + 'static>(values: Vec<T>) {
    const LARGE_BYTES: usize = 32 << 20;
    if size_of_val(&values[..]) >= LARGE_BYTES {
        drop_elsewhere(values);
    }
}

/// Drops a value on a new thread, or here if no thread can be started.
pub(crate) fn drop_elsewhere(value: impl Send + 'static) {
    let _ = std::thread::Builder::new().spawn(move || drop(value));
}
