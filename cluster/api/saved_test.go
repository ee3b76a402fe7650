package api

import (
	"encoding/binary"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// A refusal names its code and when to try again once, in every protocol: what stands twice
// is joined by clients, to a number that is none.
func TestRefusalsHaveEachHeaderOnce(t *testing.T) {
	w, n := solo(t)
	for contentType, path := range map[string]identity.Action{
		"application/json":         identity.ClusterCreateToken,
		"application/proto":        identity.ClusterCreateToken,
		"application/grpc":         identity.ClusterCreateToken,
		"application/grpc-web":     identity.ClusterCreateToken,
		"application/connect+json": identity.JobWatch,
	} {
		client := w.http(identity.Validator, "one")
		if path == identity.JobWatch {
			client = w.http(identity.Worker, "")
		}
		r, err := http.NewRequest("POST", "https://"+n.address+string(path), strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", contentType)
		res, err := client.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		io.Copy(io.Discard, res.Body) // trailers come behind it
		res.Body.Close()
		got := slices.Concat(res.Header.Values(headerCode), res.Trailer.Values(headerCode))
		if !slices.Equal(got, []string{string(fault.CodeDenied)}) {
			t.Errorf("%s: %s is %q, want %s once", contentType, headerCode, got, fault.CodeDenied)
		}
		for name, values := range res.Header {
			if len(values) != 1 && name != "Vary" {
				t.Errorf("%s: %s stands %d times", contentType, name, len(values))
			}
		}
		if got := n.observed.last(); got != string(fault.CodeDenied) {
			t.Errorf("%s: the observer saw %q", contentType, got)
		}
	}
}

// The same of what the node that answers refuses, with a time to try again.
func TestRetryAfterIsOneNumber(t *testing.T) {
	w, n := solo(t)
	n.admission.limits[classSmall].slots = 0
	r, err := http.NewRequest("POST", "https://"+n.address+string(identity.ClusterMembers), strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	res, err := w.http(identity.Operator, "").Do(r)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	if got := res.Header.Values(headerRetryAfter); len(got) != 1 || got[0] == "" || strings.Trim(got[0], "0123456789") != "" {
		t.Errorf("status %d, Retry-After %q, want one number", res.StatusCode, got)
	}
}

// JSON arrives as the caller's editor or shell has saved it.
func TestSavedJSON(t *testing.T) {
	w, n := solo(t)
	n.backend.tenants[job(1)] = nil
	client := w.http(identity.Operator, "")
	const text = "{\r\n  \"limit\": 5\r\n}\r\n"
	var little, big []byte
	for _, u := range utf16.Encode([]rune(text)) {
		little, big = binary.LittleEndian.AppendUint16(little, u), binary.BigEndian.AppendUint16(big, u)
	}
	for form, body := range map[string]string{
		"with a mark": "\ufeff" + text, "UTF-16LE": "\xff\xfe" + string(little), "UTF-16BE": "\xfe\xff" + string(big),
	} {
		if status, code, answer := post(t, client, n, string(identity.JobList), body); status != http.StatusOK {
			t.Errorf("%s: %d %s %s", form, status, code, answer)
		}
	}
	if status, _, answer := post(t, client, n, string(identity.JobList), string(little)); status != http.StatusBadRequest || !strings.Contains(answer, "without a byte-order mark") {
		t.Errorf("UTF-16 without a mark: %d %s", status, answer)
	}
	for body, want := range map[string]string{
		"\xff\xfe\x00\x00{\x00\x00\x00": "UTF-32",
		"{\"family\": \"caf\xe9\"}":     "save it as UTF-8",
	} {
		if status, _, answer := post(t, client, n, string(identity.JobList), body); status != http.StatusBadRequest || !strings.Contains(answer, want) {
			t.Errorf("%q: %d %s, want %q", body, status, answer, want)
		}
	}
}

// What an answer repeats of a request is cut, and harmless on a terminal.
func TestAnswersRepeatLittle(t *testing.T) {
	w, n := solo(t)
	client := w.http(identity.Operator, "")
	long := strings.Repeat("9", smallBodyMax/2)
	for _, body := range []string{
		`{"limit":` + long + `}`, `{"limit":"` + long + `"}`, `{"` + long + `":1}`, `{"state":"` + long + `"}`, `{"family":"` + long + `"}`, long, `{"tenant":"` + long + `"}`,
		`{"family":"\u001b[31mRED\u0007"}`, `{"tenant":"\u001b[31mRED\u0007"}`,
	} {
		n.backend.set(func(d *fakeBackend) { d.fail = fault.New(fault.CodeField, "%s", body) })
		_, _, answer := post(t, client, n, string(identity.JobList), body)
		if len(answer) > 3*messageBytesMax || strings.Contains(answer, `\u001b`) || strings.Contains(answer, "\x1b") {
			t.Errorf("%.40s: an answer of %d bytes: %.100s", body, len(answer), answer)
		}
	}
}
