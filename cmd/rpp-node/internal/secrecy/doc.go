// Package secrecy protects the secrets of a proof, which are its traces, its seed and its masks.
// It disables core dumps and stack traces, and draws or reads the seed. The commands that prove a user's own
// circuit call it.
package secrecy
