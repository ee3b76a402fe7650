package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// votersThat returns the voters a, b and c, which fail with the given codes. An empty code is success. A voter without
// a leader has found one after ten seconds.
func votersThat(codes ...fault.Code) *answers {
	var began time.Time
	return &answers{answer: func(host string, w http.ResponseWriter, r *http.Request) error {
		if began.IsZero() {
			began = time.Now()
		}
		switch code := codes[host[0]-'a']; {
		case code == fault.CodeUnreachable:
			return fault.New(code, "%s is down", host)
		case code == "", code == fault.CodeNoLeader && time.Since(began) > 10*time.Second:
			w.Header().Set("Content-Type", "application/proto")
			return nil
		default:
			return connecthttp.NewErrorWriter().Write(w, r, toWire(fault.New(code, "%s refuses", host), ""))
		}
	}}
}

func TestOneVotersRefusalIsNotFinal(t *testing.T) {
	for _, code := range []fault.Code{
		fault.CodeUnauthenticated, fault.CodeRevoked, fault.CodeWrongCluster, fault.CodeVersion, fault.CodeOverload, fault.CodeCorrupt, fault.CodeInternal,
	} {
		for _, second := range []fault.Code{code, fault.CodeUnreachable} {
			virtual(t, votersThat(code, second, ""), false, func(c *Client) {
				began := time.Now()
				if _, err := c.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{}); err != nil || time.Since(began) != 0 || c.Address() != "c:1" {
					t.Errorf("after %s and %s: %v after %s, and the next call goes to %s", code, second, err, time.Since(began), c.Address())
				}
			})
		}
	}
}

func TestRefusalDuringAnElectionIsNotFinal(t *testing.T) {
	virtual(t, votersThat(fault.CodeUnauthenticated, fault.CodeNoLeader, fault.CodeUnreachable), false, func(c *Client) {
		if _, err := c.Jobs.List(ctx, &rppv1.ListRequest{}); err != nil {
			t.Error(err)
		}
	})
}

func TestRefusalOfTheClusterFailsAtOnce(t *testing.T) {
	everyVoter := []string{"a:1", "b:1", "c:1"}
	for _, row := range []struct {
		codes []fault.Code
		asked []string
	}{
		{[]fault.Code{fault.CodeRevoked, fault.CodeRevoked, fault.CodeRevoked}, everyVoter},
		{[]fault.Code{fault.CodeUnauthenticated, fault.CodeUnreachable, fault.CodeUnauthenticated}, everyVoter},
		{[]fault.Code{fault.CodeOverload, fault.CodeOverload, fault.CodeUnreachable}, everyVoter},
		{[]fault.Code{fault.CodeDenied, "", ""}, everyVoter[:1]},
		{[]fault.Code{fault.CodeQueueFull, "", ""}, everyVoter[:1]},
		{[]fault.Code{fault.CodeInternal, "", ""}, everyVoter[:1]}, // The leader answers a submission.
	} {
		voters := votersThat(row.codes...)
		virtual(t, voters, false, func(c *Client) {
			began := time.Now()
			_, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{})
			wantFault(t, err, row.codes[0])
			if time.Since(began) != 0 || !slices.Equal(voters.asked, row.asked) || !strings.Contains(err.Error(), "a:1 refuses") || c.Address() != "a:1" {
				t.Errorf("%v: %v after %s from %v, and the next call goes to %s", row.codes, err, time.Since(began), voters.asked, c.Address())
			}
		})
	}
}

func TestWatchOutlastsAnOutageDespiteOneRefusal(t *testing.T) {
	virtual(t, votersThat(fault.CodeUnauthenticated, fault.CodeUnreachable, fault.CodeUnreachable), false, func(c *Client) {
		limited, cancel := context.WithCancel(ctx)
		defer time.AfterFunc(time.Minute, cancel).Stop()
		if _, err := c.Watch(limited, job(1), nil); limited.Err() == nil {
			t.Errorf("the watch has ended: %v", err)
		}
	})
}

func TestFollowerWithAWrongClockStopsNoCall(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		c.follower.Now = func() time.Time { return time.Now().AddDate(0, 0, 8) }
		client := c.clientAt(c.follower, 1<<30, false)
		wantFault(t, submitBytes(client, 100), fault.CodeUnauthenticated)
		client.UpdateAddresses([]string{c.follower.address, c.leader.address})
		if err := submitBytes(client, 100); err != nil {
			t.Error(err)
		}
	})
}

func TestRefusalDoesNotHideAnUncertainAttempt(t *testing.T) {
	for _, code := range []fault.Code{fault.CodeWrongCluster, fault.CodeVersion, fault.CodeOverload} {
		voters := votersThat(code, "", code)
		refuse := voters.answer
		voters.answer = func(host string, w http.ResponseWriter, r *http.Request) error {
			if host == "b:1" { // The connection breaks after the request was sent.
				return io.ErrUnexpectedEOF
			}
			return refuse(host, w, r)
		}
		virtual(t, voters, false, func(c *Client) {
			if _, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{}); !errors.Is(err, ErrUncertain) {
				t.Errorf("after %s: %v", code, err)
			}
		})
	}
}

func TestAcceptedStreamForgetsEarlierRefusals(t *testing.T) {
	virtual(t, votersThat(), false, func(c *Client) {
		attempts := 0
		err := c.Stream(ctx, string(identity.JobWatch), func(context.Context) error {
			switch attempts++; attempts {
			case 1, 2:
				return fault.New(fault.CodeOverload, "the voter is busy")
			case 3:
				time.Sleep(time.Hour)
				return connect.NewError(connect.CodeUnavailable, "the voter has restarted")
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	})
}
