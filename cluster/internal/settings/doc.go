// Package settings defines the cluster settings: the configuration keys of which one value applies to the whole cluster.
// The table All drives their parsing, validation, listing and documentation.
//
// An operator changes a setting with a command. That value is an fsm.Override, and no file changes it.
//
// The other settings follow the voters' files. Every voter reports its values to the leader as a Proposal, and Decide
// computes the cluster's values from the present values and the proposals. It is a pure function with these rules:
//
//   - A safer value applies as soon as one voter has it. A value is safer if it deletes, fails and refuses less.
//   - Any other value applies only when every voter has it, and an operator has edited it on at least one voter.
//
// An election, a join, a removal or a recovery therefore makes no setting less safe by itself. A Record on each voter's
// disk tells which values were edited. docs/configuration.md describes the rules for operators.
package settings
