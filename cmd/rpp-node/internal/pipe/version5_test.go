package pipe

import (
	"errors"
	"testing"
	"time"

	"rpp-node/cluster/caller"
)

func TestRequestHasADeadlineAndAPriority(t *testing.T) {
	head := string(requestOfVersion4(newJob(4, 3, 0), actionSubmit, 0))
	q := must(decodeRequest([]byte(head+"\x80\xee\x36\x00\x00\x00\x00\x00"+"\xfe\xff\xff\xff"+"\x04\x00\x00\x00"), version5))
	if left := time.Until(q.urgency.Deadline); left > time.Hour || left < 50*time.Minute || q.urgency.Priority != -2 || q.urgency.MaxWorkers != 4 {
		t.Errorf("got %+v, want an hour, -2 and 4", q.urgency)
	}
	if q := must(decodeRequest(append([]byte(head), make([]byte, 16)...), version5)); q.urgency != (caller.Urgency{}) {
		t.Errorf("zeros give %+v", q.urgency)
	}
	if _, err := decodeRequest([]byte(head), version5); !errors.Is(err, errProtocol) {
		t.Errorf("a request of version 4: %v", err)
	}
}
