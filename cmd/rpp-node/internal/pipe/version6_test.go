package pipe

import (
	"errors"
	"testing"
)

func requestOfVersion6(j *job, action uint32, proof string) []byte {
	return appendString(append(requestOfVersion4(j, action, 0), make([]byte, 16)...), proof)
}

func TestRequestHasAProof(t *testing.T) {
	whole := requestOfVersion6(newJob(4, 3, 0), actionConvert, "proof")
	if q := must(decodeRequest(whole, version6)); string(q.proof) != "proof" {
		t.Errorf("the proof is %q", q.proof)
	}
	ofVersion5 := whole[:len(whole)-4-len("proof")]
	for name, c := range map[string]struct {
		request []byte
		version byte
	}{
		"a short proof":           {whole[:len(whole)-1], version6},
		"a long proof":            {append(whole, 0), version6},
		"no proof":                {ofVersion5, version6},
		"the action in version 5": {ofVersion5, version5},
	} {
		if _, err := decodeRequest(c.request, c.version); !errors.Is(err, errProtocol) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOnlyFormat07IsConverted(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	c.version = version6
	proof := c.proveWith(j, requestOfVersion6(j, actionProve, "")).payload
	a := c.call(j, requestOfVersion6(j, actionConvert, string(proof)))
	if a.last != frameError || class(a.payload[0]) != classUnsupported || a.neededValues {
		t.Errorf("frame %d, %q", a.last, a.payload)
	}
}
