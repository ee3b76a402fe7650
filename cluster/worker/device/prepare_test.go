package device

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"
)

// The leader gives up a participant whose task has begun and whose device is silent. Before that, nobody reads the output.
func TestPreparationHasHeartbeatsOnlyWhileItDelaysATask(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		s, a := &server{o: Options{HeartbeatInterval: time.Second}, out: &out}, newArrival(1)
		defer s.startHeartbeat(inboxEntry{message: &Prepare{ID: 1}, arrival: a})()
		writes := func() bool {
			time.Sleep(time.Minute)
			s.writeMu.Lock()
			defer s.writeMu.Unlock()
			return out.Len() > 0
		}
		if writes() {
			t.Error("the device writes before its task has come")
		}
		if a.end(); !writes() {
			t.Error("the device is silent while its task waits")
		}
	})
}
