// Package self describes the running node to its parts: its name, identity and configuration, and
// the clock, disk and network that it was given.
package self
