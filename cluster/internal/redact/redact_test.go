package redact_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/monitor/health"
	"rpp-node/scheduler"
)

var (
	subject = bytes.Repeat([]byte{0xa1}, 32) // the job that an answer is about
	own     = bytes.Repeat([]byte{0xb2}, 32)
	foreign = bytes.Repeat([]byte{0x93}, 32)

	operator = redact.Reader{All: true}
	tenant   = redact.Reader{Owns: func(id [32]byte) bool { return id == [32]byte(own) }}
)

func TestOtherJobIsNamedOnlyForThoseWhoMaySeeIt(t *testing.T) {
	const text = scheduler.OtherJob + " is paused"
	answers := func(text string, other []byte) []proto.Message {
		return []proto.Message{
			&rppv1.WatchResponse{Job: &rppv1.Job{Id: subject, Decision: text, OtherJob: other}},
			&rppv1.GetResponse{Timeline: &rppv1.Timeline{Spans: []*rppv1.Span{{Reason: text, OtherJob: other}}}},
			&rppv1.StatusResponse{Decisions: []*rppv1.Decision{{Job: subject, Reason: text, OtherJob: other}}},
		}
	}
	for _, c := range []struct {
		reader redact.Reader
		other  []byte
		want   []proto.Message
	}{
		{operator, foreign, answers("job 939393939393 is paused", foreign)},
		{tenant, own, answers("job b2b2b2b2b2b2 is paused", own)},
		{tenant, foreign, answers(text, nil)},
		{redact.Reader{}, own, answers(text, nil)},
	} {
		for i, answer := range answers(text, c.other) {
			if got := redact.Message(c.reader, answer); !proto.Equal(got, c.want[i]) {
				t.Errorf("got %v, want %v", got, c.want[i])
			}
			if !proto.Equal(answer, answers(text, c.other)[i]) {
				t.Errorf("the filter has changed the shared answer to %v", answer)
			}
		}
	}
}

func TestFreeTextLosesForeignIDs(t *testing.T) {
	for text, want := range map[string]string{
		"transaction: job 939393939393 is paused for this job":        "transaction: another job is paused for this job",
		"waiting behind the group of job 939393939393":                "waiting behind the group of another job",
		fmt.Sprintf("got circuit %x, but requested %x", foreign, own): fmt.Sprintf("got another circuit, but requested %x", own),
		"job a1a1a1a1a1a1 no longer exists":                           "",
		fmt.Sprintf("job %x has no released proof", own):              "",
		"the job has 100000000000 cells, and 3f2a9c1b7d4e/0 is busy":  "",
	} {
		answer := func(text string) *rppv1.GetResponse {
			return &rppv1.GetResponse{
				Job:      &rppv1.Job{Id: subject, Reason: text, Decision: text, Subscriptions: []*rppv1.Subscription{{IdempotencyKey: "job 12345678"}}},
				Timeline: &rppv1.Timeline{Spans: []*rppv1.Span{{Reason: text, Outcome: text}}},
			}
		}
		if want == "" {
			want = text
		}
		if got := redact.Message(tenant, answer(text)); !proto.Equal(got, answer(want)) {
			t.Errorf("a tenant reads %v, want the text %q", got, want)
		}
		if got := redact.Message(operator, answer(text)); !proto.Equal(got, answer(text)) {
			t.Errorf("an operator reads %v", got)
		}
	}
}

func TestCircuitLabelStaysAsItsTenantHasNamedIt(t *testing.T) {
	const name = "circuit 20270104"
	if got := redact.Message(tenant, &rppv1.ActivityRun{Circuit: name}).Circuit; got != name {
		t.Errorf("a tenant reads %q", got)
	}
}

func TestStatusQuotesNoErrorToATenant(t *testing.T) {
	const secret = "tenant rival"
	findings := []*rppv1.HealthFinding{
		{Cause: string(health.RecentRefusals), Subject: "C301-queue-full", Reason: "submissions were refused: " + secret},
		{Cause: string(health.Stopping), Reason: secret},
		{Cause: string(health.NodeDown), Subject: "w1", Reason: "w1 has stopped on a fault: " + secret},
		{Cause: string(health.JobsStranded), Reason: "no device can prove 1 of the accepted jobs: " + secret},
		{Cause: string(health.NodeDown), Subject: "w2", Reason: "w2 is dead"},
	}
	member := &rppv1.Member{Fault: secret}
	health.SetMember(member, findings)
	status := &rppv1.StatusResponse{
		Findings: findings, Reasons: member.Reasons, Members: []*rppv1.Member{member},
		Admission: &rppv1.Admission{Recent: []*rppv1.Refusal{{Reason: secret}}},
		Unknown:   map[string]string{"queue": "job 939393939393 is damaged"},
	}
	for _, answer := range []proto.Message{status, &rppv1.MembersResponse{Members: status.Members}} {
		got := fmt.Sprint(redact.Message(tenant, answer))
		if strings.Contains(got, secret) || strings.Contains(got, "9393") || !strings.Contains(got, "w2 is dead") {
			t.Errorf("a tenant reads %s", got)
		}
		if redact.Message(operator, answer) != answer {
			t.Error("an operator gets another answer")
		}
	}
}
