package terminal

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestLogIsNeverSilentForLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		n := NewNotes(&log)
		stop := n.KeepAlive()
		n.Doing("reading")
		time.Sleep(3100 * time.Millisecond)
		n.Doing("hashing")
		time.Sleep(22 * time.Second)
		n.Say("accepted")
		time.Sleep(11 * time.Second)
		n.Clear()
		time.Sleep(time.Minute)
		stop()
		if want := "hashing [10s]\nhashing [20s]\naccepted\naccepted [35s]\n"; log.String() != want {
			t.Errorf("got %q, want %q", log.String(), want)
		}
	})
}
