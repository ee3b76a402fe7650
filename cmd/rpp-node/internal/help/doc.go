// Package help derives shell completion and manual pages from the model of the command line. It
// implements the commands completion, complete and man.
package help
