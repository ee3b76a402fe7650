// Package lru is a reference-counted, least-recently-used cache with a capacity in bytes. It is
// meant for values whose memory the garbage collector does not free, such as expanded proving keys.
// A caller acquires a value by its key, and releases the value after use.
//
// Invariants:
//
//   - A value is loaded once, even if several callers request it at the same time.
//   - A value is freed once, and only when no caller is using it. A value that is in use is never
//     evicted.
//   - The cached values do not exceed the capacity, except for values that are in use. A value that
//     is larger than the capacity is still returned, and is freed when its last user releases it.
//
// The package starts no goroutines. Load, Free and the observers run on the caller's goroutine,
// with no lock held.
package lru
