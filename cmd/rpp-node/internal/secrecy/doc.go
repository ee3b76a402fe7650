// Package secrecy keeps the secrets of a proof, which are its traces, its seed and its masks, in
// the memory of the process. The commands that prove a user's own circuit call it.
package secrecy
