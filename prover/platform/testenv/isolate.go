package testenv

import (
	_ "embed"
	"os"
	"slices"
	"strings"
)

// clusterVariables has one name on each line. The Makefile and .ci/isolate read the same file.
//
//go:embed cluster_variables.txt
var clusterVariables string

// isolatedVariable tells a test binary that another test has started it, and has chosen its variables.
const isolatedVariable = "RPP_TEST_ISOLATED"

// ClusterVariables lists the environment variables with which a shell selects a real cluster, its secrets or its files.
func ClusterVariables() []string { return strings.Fields(clusterVariables) }

// init keeps every test that links this package, and the programs that it starts, away from the caller's cluster.
func init() {
	if !runsTests(os.Args) || os.Getenv(isolatedVariable) != "" {
		return
	}
	// These calls fail only for text that an environment cannot contain.
	for _, name := range ClusterVariables() {
		_ = os.Unsetenv(name)
	}
	_ = os.Setenv("RPP_REMEMBER", "off") // Commands neither use nor replace the identity that the caller has remembered.
	_ = os.Setenv(isolatedVariable, "1")
}

// runsTests is false for a tool that links this package, and for a test binary that runs under the name of the program.
func runsTests(args []string) bool {
	return strings.HasSuffix(args[0], ".test") || slices.ContainsFunc(args[1:], func(arg string) bool { return strings.HasPrefix(arg, "-test.") })
}
