package jobs

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestCopyToAVoterEndsSoonAfterItsSubmission(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		call, answer := context.WithTimeout(t.Context(), time.Hour)
		defer answer()
		storing, cancel := outlastCall(t.Context(), call)
		defer cancel()
		<-storing.Done()
		if took := time.Since(began); took != time.Hour+30*time.Second {
			t.Errorf("the submission took an hour, and the copy has ended after %s", took)
		}
	})
}
