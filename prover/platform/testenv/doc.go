// Package testenv tells a test whether it runs as a gate (an acceptance test) and at what size,
// and skips a test in a way that states why. Only tests import it. It is below prover because
// the tests of both prover and cluster need it, and prover may not import cluster.
//
// Importing the package removes [ClusterVariables] from the environment of a test, so that no test reaches a
// real cluster. cmd/tools/policy requires the import wherever tests can run a command.
//
// There are three reasons to skip a test, and cmd/tools/testreport lists each of them separately:
//
//   - [SkipMissing]: the machine lacks a program or a privilege. This fails continuous integration.
//   - [SkipToStep]: another command runs the test. [Long], [FullOnly] and [Gate] are of this kind.
//   - [SkipHardware]: the test needs a different CPU or GPU.
//
// A plain t.Skip counts as the first kind, so no skipped test goes unnoticed.
package testenv
