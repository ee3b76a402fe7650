// Package storage opens the Pebble stores of a node and watches their disks. Every node has a data
// store for artifacts, keys and its audit log. A voter also has a store for Raft.
package storage
