package api

import (
	"io"
	"net/http"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

func TestRepeatedSubmissionKeepsItsDeadline(t *testing.T) {
	a := refusing(100, fault.New(fault.CodeQueueFull, "x").After(2*time.Second))
	virtual(t, a, true, func(c *Client) {
		const deadline = 10 * time.Second
		refuse, end := a.answer, time.Now().Add(deadline)
		a.answer = func(host string, w http.ResponseWriter, r *http.Request) error {
			var sent rppv1.SubmitRequest
			if b, err := io.ReadAll(r.Body); err != nil || proto.Unmarshal(b, &sent) != nil {
				t.Errorf("the request cannot be read: %v", err)
			}
			if want := max(time.Until(end).Milliseconds(), 1); sent.DeadlineInMs != want {
				t.Errorf("try %d states %d ms, want %d", len(a.asked), sent.DeadlineInMs, want)
			}
			return refuse(host, w, r)
		}
		req := submit("pruning")
		req.DeadlineInMs = deadline.Milliseconds()
		_, err := c.Jobs.Submit(ctx, req)
		if !fault.Is(err, fault.CodeQueueFull) || len(a.asked) < 3 || time.Until(end) < -time.Second || req.DeadlineInMs != deadline.Milliseconds() {
			t.Errorf("%v after %d tries, %v before the deadline; the request has %d ms", err, len(a.asked), time.Until(end), req.DeadlineInMs)
		}
	})
}
