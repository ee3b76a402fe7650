// Package slab is an arena allocator for slices of one type. One verification needs hundreds of
// kilobytes in short slices, and garbage-collecting them would cost as much as a part of its
// hashing.
//
// The packages prover/system/codec and prover/system/fri use it. A Slab is not safe for concurrent use. Its
// slices are valid until the next call of Reuse.
package slab
