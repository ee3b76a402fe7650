package local

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/prover/definition"
)

// apiCall is a method of the API that takes one request.
type apiCall struct {
	name   string
	method reflect.Value
}

// apiCalls finds the calls by reflection, so that a new call is tested too. It leaves out the streams of requests, which
// only nodes and operators may open.
func apiCalls(c *api.Client) (calls []apiCall) {
	client := reflect.ValueOf(c).Elem()
	for i := range client.NumField() {
		if service := client.Field(i); service.Kind() == reflect.Interface && client.Type().Field(i).IsExported() {
			for m := range service.NumMethod() {
				if service.Method(m).Type().NumIn() == 2 {
					calls = append(calls, apiCall{client.Type().Field(i).Name + "." + service.Type().Method(m).Name, service.Method(m)})
				}
			}
		}
	}
	return calls
}

// request returns an empty request.
func (c apiCall) request() proto.Message {
	return reflect.New(c.method.Type().In(1).Elem()).Interface().(proto.Message)
}

// answer makes the call, and returns its error, its response or the first message of its stream as text.
func (c apiCall) answer(ctx context.Context, fill func(protoreflect.Message)) string {
	req := c.request()
	fill(req.ProtoReflect())
	out := c.method.Call([]reflect.Value{reflect.ValueOf(ctx), reflect.ValueOf(req)})
	if err, failed := out[1].Interface().(error); failed {
		return errorText(err)
	}
	if stream, isStream := out[0].Interface().(io.Closer); isStream {
		defer stream.Close()
		out = out[0].MethodByName("Receive").Call(nil)
		if err, failed := out[1].Interface().(error); failed {
			return errorText(err)
		}
	}
	return protojson.Format(out[0].Interface().(proto.Message))
}

func errorText(err error) string {
	e := fault.Of(api.FromError(err))
	return fmt.Sprintf("%s: %s; %s; %v", e.Code, e.Message, e.Remedy, e.RetryAfter)
}

// activityWindow matches the times in an answer of GetActivity that follow the leader's clock.
var activityWindow = regexp.MustCompile(`"(fromMs|untilMs|knownSinceMs)": +"\d+"`)

// probe makes the call with a digest in one field, and returns the answer without that digest.
func (c apiCall) probe(ctx context.Context, field protoreflect.FieldDescriptor, tenant string, digest []byte) string {
	answer := c.answer(ctx, func(m protoreflect.Message) {
		if f := m.Descriptor().Fields().ByName("tenant"); f != nil {
			m.Set(f, protoreflect.ValueOfString(tenant))
		}
		value := protoreflect.ValueOfBytes(digest)
		if field.Kind() == protoreflect.StringKind {
			value = protoreflect.ValueOfString(hex.EncodeToString(digest))
		}
		if field.IsList() {
			m.Mutable(field).List().Append(value)
		} else {
			m.Set(field, value)
		}
	})
	answer = activityWindow.ReplaceAllString(answer, "")
	// An error may quote only the beginning of a value.
	return strings.NewReplacer(hex.EncodeToString(digest), "", hex.EncodeToString(digest[:16]), "", base64.StdEncoding.EncodeToString(digest), "").Replace(answer)
}

// everyCall lets a second tenant make every call and read every page while one of acme's jobs is running. No answer names
// anything of acme's, and no answer tells acme's digests from a digest that nobody has.
func (c *circuitWorld) everyCall(ctx context.Context, t *testing.T) {
	spy, g, job := c.validator(ctx, t, "spy"), c.all[0], c.jobs[0]
	running, stop := context.WithCancel(ctx)
	held, letGo := context.WithCancel(ctx)
	defer letGo()
	c.rules.set(func(string, *worker.Task, *worker.Result) error { stop(); <-held.Done(); return nil })
	defer c.rules.set(nil)
	live := must(c.acme.SubmitCircuit(ctx, g.job(t, 500)))(t).Job
	<-running.Done()

	digests := [][]byte{g.fingerprint(), job.Id, live.Id, job.ProofDigest, job.Spec.WitnessDigest, job.Spec.StatementDigest}
	if values := definition.EncodeValues(g.system(t)); len(values) > 0 {
		d := fsm.DigestOf(values)
		digests = append(digests, d[:])
	}
	secrets := []string{"acme", g.Name}
	for _, d := range digests { // some texts abbreviate a digest
		secrets = append(secrets, hex.EncodeToString(d[:6]), base64.StdEncoding.EncodeToString(d[:6]))
	}
	scan := func(what, answer string, secrets []string) {
		for _, secret := range secrets {
			if at := strings.Index(answer, secret); at >= 0 {
				t.Errorf("%s reveals %q: %.300s", what, secret, answer[max(0, at-100):])
			}
		}
	}
	for _, address := range c.Addresses() {
		for _, path := range []string{"/status/node", "/status/cluster", "/health", "/metrics"} {
			page, err := spy.Page(ctx, address, path)
			if scan(path, string(page), secrets); (err != nil) != (path == "/metrics") {
				t.Errorf("%s%s: %v", address, path, err)
			}
		}
	}
	for _, name := range c.names {
		local := "http://" + c.Node(name).HTTPAddress() // It asks for no identity.
		for _, path := range []string{"/status/node", "/status/cluster", "/health", "/metrics"} {
			scan(name+path, get(t, local+path), secrets)
		}
		scan(name+"'s console", firstEvent(ctx, t, local+"/events"), secrets)
	}

	var allowed []apiCall
	for _, call := range apiCalls(spy.Client) {
		answer := ""
		if call.name != "Keys.Preload" { // an empty request would derive the keys of all families
			answer = call.answer(ctx, func(protoreflect.Message) {})
		}
		if scan(call.name, answer, secrets); !strings.HasPrefix(answer, string(fault.CodeDenied)) {
			allowed = append(allowed, call)
		}
	}
	if len(allowed) < 20 {
		t.Errorf("only %d calls were found that a tenant may make", len(allowed))
	}
	unknown := bytes.Repeat([]byte{7}, 32)
	for _, call := range allowed {
		empty := call.request().ProtoReflect()
		for i, fields := 0, empty.Descriptor().Fields(); i < fields.Len(); i++ {
			field := fields.Get(i)
			parsed := field.Name() == "body" || field.Name() == "csr" // their syntax errors depend on the bytes themselves
			if parsed || field.Kind() != protoreflect.BytesKind && field.Kind() != protoreflect.StringKind {
				continue
			}
			for _, tenant := range []string{"", "acme"} {
				want := call.probe(ctx, field, tenant, unknown)
				for _, d := range digests {
					if got := call.probe(ctx, field, tenant, d); got != want {
						t.Errorf("%s with acme's digest in %s: %s, but with an unknown digest: %s", call.name, field.Name(), got, want)
					}
				}
			}
		}
	}
	letGo()
	if _, _, err := finishCircuit(ctx, c.acme, g.Circuit, live.Id); err != nil {
		t.Errorf("the job that was running: %v", err)
	}
}

// firstEvent returns the first event of the console's stream that has data.
func firstEvent(ctx context.Context, t *testing.T, url string) string {
	t.Helper()
	resp := must(http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, http.MethodGet, url, nil))(t)))(t)
	defer resp.Body.Close()
	for lines := bufio.NewReader(resp.Body); ; {
		if line := must(lines.ReadString('\n'))(t); strings.HasPrefix(line, "data:") {
			return line
		}
	}
}

// borrowedTraces lets a second tenant with the same circuit and statement name the digest of acme's stored traces in an
// attached job. The cluster must not prove that job from the traces that it has.
func (c *circuitWorld) borrowedTraces(ctx context.Context, t *testing.T) {
	spy, g := c.validator(ctx, t, "spy"), c.all[0]
	must(spy.RegisterCircuit(ctx, g.Circuit, "", ""))(t)
	resp := must(spy.Jobs.Submit(ctx, &rppv1.SubmitRequest{
		CircuitFingerprint: g.fingerprint(), Statement: g.Statement, WitnessDigest: c.jobs[0].Spec.WitnessDigest,
	}))(t)
	id := resp.Job.Id
	poll.Until(ctx, t, "a worker waits for the traces", waitLimit, func() error {
		if job := must(spy.Jobs.Attend(ctx, &rppv1.AttendRequest{Id: id}))(t).Job; job.Feed == nil {
			return fmt.Errorf("the job is %s", job.State)
		}
		return nil
	})
	if _, _, err := circuitProof(ctx, c.acme, g.job(t, 600)); err != nil { // meanwhile, a whole proof is made
		t.Error(err)
	}
	if job := must(spy.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: id}))(t).Job; resp.Existing || job.State != rppv1.JobState_JOB_STATE_CANCELLED {
		t.Errorf("existing: %v; the job: %v", resp.Existing, job)
	}
	must(spy.Circuits.Remove(ctx, &rppv1.RemoveCircuitRequest{Fingerprint: g.fingerprint()}))(t)
}
