// Package keyring rotates the key that encrypts gossip. The leader takes every node through three
// steps: install the new key, use it, and remove the old key. A node that missed the rotation gets
// the new key in the answer to its next report.
package keyring
