// Package cli holds what all commands share: the environment that a command runs in (Env), the
// parsers of flag values, the choice of the CPU or GPU, the log, and the handling of SIGINT and
// SIGTERM.
package cli
