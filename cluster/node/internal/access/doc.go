// Package access controls who may join a cluster and who may run dangerous commands. It implements
// join tokens and dual control (the approval of a command by two people).
package access
