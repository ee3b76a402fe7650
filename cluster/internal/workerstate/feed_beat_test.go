package workerstate

import (
	"slices"
	"testing"
	"time"
)

func TestFeedIsAnnouncedAtOnce(t *testing.T) {
	b, err := New(Config{Devices: []Info{{Name: "w/0"}}, Now: func() time.Time { return time.Unix(1, 0) }})
	if err != nil {
		t.Fatal(err)
	}
	b.session = b.OpenSession()
	d := b.Devices[0]
	p := &Part{Device: d, Attached: &Attachment{Bytes: 1}}
	d.running = p
	b.FeedDone(p)
	if !slices.Contains(b.Effects(), Effect(Send{})) {
		t.Error("the session is not told to send")
	}
	if states := b.session.Next().GetHeartbeat().GetDevices(); len(states) != 1 || len(states[0].Fed) != 1 {
		t.Errorf("the heartbeat after a feed says %v", states)
	}
	if effects := b.Effects(); len(effects) != 0 || b.session.Next() != nil {
		t.Errorf("the feed is announced again: %v", effects)
	}
}
