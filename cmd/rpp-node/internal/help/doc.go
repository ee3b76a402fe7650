// Package help derives the help, suggestions after typos, shell completion, manual pages and docs/cli.md from the
// model of the command line. It implements the commands completion, complete and man.
package help
