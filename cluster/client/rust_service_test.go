package client_test

import (
	"flag"
	"testing"

	"rpp-node/prover/platform/testenv"
)

var rustTests = flag.String("rust-tests", "", "the test program of the Rust crate, which finds the engine through RPP_NODE")

func TestRustServiceRunsThroughRenewalsAndElections(t *testing.T) {
	if *rustTests == "" {
		testenv.SkipToStep(t, "make test-rust-service")
	}
	runService(t, testenv.Command(t, *rustTests, "--ignored", "--exact", "--nocapture", "service::serves_until_its_input_ends"))
}
