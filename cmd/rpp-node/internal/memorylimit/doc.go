// Package memorylimit fits the work of a local command into --memory-limit and into the memory of this machine.
package memorylimit
