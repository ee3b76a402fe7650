package api

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/redact"
)

// watchBody encodes an answer of Watch as the protocol of a content type does. A stream has the message twice.
func watchBody(t *testing.T, contentType, decision string) []byte {
	marshal := proto.Marshal
	if isJSON(contentType) {
		marshal = protojson.Marshal
	}
	message, err := marshal(&rppv1.WatchResponse{Job: &rppv1.Job{Id: digest(1), Decision: decision}})
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(contentType, "grpc") && !strings.Contains(contentType, "connect") {
		return message
	}
	envelope := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
	return slices.Concat(envelope, envelope, []byte("\x02\x00\x00\x00\x02{}"))
}

func forwardedBody(header http.Header, body []byte, who identity.Identity) ([]byte, error) {
	res := &http.Response{StatusCode: http.StatusOK, Header: header, Body: io.NopCloser(iotest.OneByteReader(bytes.NewReader(body)))}
	if err := new(Server).filterForwarded(res, identity.JobWatch, Caller{Identity: who}); err != nil {
		return nil, err
	}
	return io.ReadAll(res.Body)
}

func TestVoterFiltersTheAnswersOfAnOlderLeader(t *testing.T) {
	const named, unnamed = "job febd2251c126 is paused for this job", "another job is paused for this job"
	tenant, operator := identity.Identity{Role: identity.Validator, Tenant: "one"}, identity.Identity{Role: identity.Operator}
	for _, subtype := range []string{"proto", "json", "grpc", "grpc-web+proto", "connect+proto", "connect+json"} {
		contentType := "application/" + subtype
		for _, c := range []struct {
			who          identity.Identity
			marker, want string
		}{{tenant, "", unnamed}, {tenant, "1", named}, {operator, "", named}} {
			header := http.Header{"Content-Type": {contentType}, redact.Header: {c.marker}}
			got, err := forwardedBody(header, watchBody(t, contentType, named), c.who)
			if err != nil || !bytes.Equal(got, watchBody(t, contentType, c.want)) {
				t.Errorf("%s for a %s with the marker %q: %q, %v", contentType, c.who.Role, c.marker, got, err)
			}
		}
	}

	const stream = "application/connect+proto"
	got, err := forwardedBody(http.Header{"Content-Type": {stream}}, watchBody(t, stream, named)[:70], tenant)
	if !errors.Is(err, io.ErrUnexpectedEOF) || len(got) > 0 {
		t.Errorf("a message that was cut off: %q, %v", got, err)
	}
}
