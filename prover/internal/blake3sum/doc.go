// Package blake3sum computes the ordinary BLAKE3 digest of a long message on several workers.
//
// BLAKE3 is a Merkle tree over chunks of 1 KiB, in which the left subtree of each node covers the largest possible
// power of two of chunks. Every aligned segment of a power of two of chunks is therefore a subtree. The workers hash
// the segments, and the caller's goroutine joins their chaining values.
package blake3sum
