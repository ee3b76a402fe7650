// Package devices runs the CPU and GPU devices of a node. It connects package worker to the leader,
// to other workers and to the key cache, and counts what the devices prove.
package devices
