package sample

import (
	"testing"
	"testing/synctest"

	"rpp-node/prover/platform/testenv"
)

func TestPasses(t *testing.T) { t.Log("output of the passed test") }

func TestFails(t *testing.T) { t.Error("output of the failed test") }

func TestSkipsInABubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { testenv.Long(t) })
}

func TestSkips(t *testing.T) {
	t.Run("long", func(t *testing.T) {
		defer t.Log("a later message")
		testenv.Long(t)
	})
	t.Run("step", func(t *testing.T) { testenv.SkipToStep(t, "make gate-sample") })
	t.Run("hardware", func(t *testing.T) { testenv.SkipHardware(t, "an abacus") })
	t.Run("missing", func(t *testing.T) {
		t.Log("an earlier message")
		testenv.SkipMissing(t, "needs %s", "root")
	})
	t.Run("silent", func(t *testing.T) { t.SkipNow() })
}
