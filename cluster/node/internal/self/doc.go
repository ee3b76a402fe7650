// Package self describes the running node to its parts: its name, identity and configuration, and
// the clock, disk and network that it was given. It also declares the interfaces that most parts use.
package self
