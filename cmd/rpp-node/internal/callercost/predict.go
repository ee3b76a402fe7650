package callercost

// SetUp names the way in which a program commits to its preprocessed columns.
type SetUp string

const (
	// None is for a circuit without preprocessed columns.
	None SetUp = "none"
	// Plonky3 keeps the whole LDE and its Merkle tree in the program.
	Plonky3 SetUp = "plonky3"
	// Light commits one coset at a time, in the program or in its engine, and keeps only the commitment.
	Light SetUp = "light"
)

// Label names a set-up for a reader.
func (s SetUp) Label() string {
	if s == Plonky3 {
		return "Plonky3's"
	}
	return string(s)
}

// Figures are the predictions for one set-up and one prover.
type Figures struct {
	SetUp SetUp `json:"set_up"`
	// Workers is the number of a cluster's workers that make the proof, or 0 for the caller's own engine.
	Workers int   `json:"workers"`
	First   Proof `json:"first_proof"`
	Later   Proof `json:"later_proof"`
}

// Proof is what one proof costs its caller.
type Proof struct {
	// MemoryBytes is the peak of the program and its engine together, including the traces.
	MemoryBytes int64 `json:"memory_bytes"`
	// MS is the time from the call to the verified proof, or 0 if the time of the proof is not known. For a first proof,
	// it begins with the set-up.
	MS float64 `json:"latency_ms,omitempty"`
}

// Machine is the caller's machine. A cluster's workers are assumed to have the same CPU.
type Machine struct {
	Threads int
	// ProofMS is the time in which all threads make the proof with a cached key. If it is 0, each thread counts as one AVX2 core.
	ProofMS float64
}

// Cluster is what a cluster does with a job whose key it has.
type Cluster struct {
	Workers int
	// LatencyMS is the time from the submission to the release, or 0 if it is not known.
	LatencyMS float64
	// LinkBits is the speed at which the preprocessed values travel, in bits a second. With 0, that takes no time.
	LinkBits float64
}

// The memory of the two processes without any circuit.
const programBytes, engineBytes = 8 << 20, 32 << 20

// The costs of the work that one thread does, in ns for each byte.
const (
	traceCost  = 2.0 // copying the traces to the engine, and hashing them
	valuesCost = 3.0 // computing the preprocessed columns once, and hashing, comparing or sending them
	auditCost  = 0.8 // receiving and checking the tree of a light set-up, and the LDEs of its shorter tables
	proofCost  = 100 // decoding and verifying the proof
)

// callMS is what a call costs however small it is.
const callMS = 5

// extendShare is about the part of a commitment that is not hashing. An engine takes the hashes from Plonky3's set-up.
const extendShare = 0.3

// plonky3Factor is the time of Plonky3's set-up over that of the engine's commitment, if Plonky3 is compiled for the CPU
// and uses all threads.
const plonky3Factor = 1.45

// ownCommitmentShare is the time of a light set-up in which that program commits by itself, over that of Plonky3's set-up.
const ownCommitmentShare = 0.9

// OnCluster predicts the figures of each set-up if a cluster makes the proof.
func (c Circuit) OnCluster(m Machine, cluster Cluster) (list []Figures) {
	// The workers share the making of the key. The values go to the voters first, and from there to the workers.
	keyMS := c.onAllThreads(m, c.keyMS) / float64(max(cluster.Workers, 1))
	if cluster.LinkBits > 0 {
		keyMS += 2 * 8000 * float64(c.sentBytes()) / cluster.LinkBits
	}
	for _, setUp := range c.setUps() {
		own := c.ownPart(setUp, m)
		f := own.with(setUp, cluster.LatencyMS, keyMS, engineBytes+c.traceBytes)
		f.Workers = cluster.Workers
		f.First.MemoryBytes = max(f.First.MemoryBytes+c.sentBytes(), own.setUpBytes)
		if setUp == Plonky3 { // Every call brings the values, unless the engine still has them.
			f.Later.MemoryBytes += c.sentBytes()
		}
		list = append(list, f)
	}
	return list
}

// Locally predicts the figures of each set-up if the caller's engine makes the proof, and needs so many bytes for that.
func (c Circuit) Locally(m Machine, proverBytes int64) (list []Figures) {
	for _, setUp := range c.setUps() {
		keyMS := c.onAllThreads(m, c.keyMS)
		if setUp == Plonky3 {
			keyMS *= extendShare
		}
		own := c.ownPart(setUp, m)
		f := own.with(setUp, m.ProofMS, keyMS, proverBytes)
		f.First.MemoryBytes = max(f.First.MemoryBytes, own.setUpBytes)
		list = append(list, f)
	}
	return list
}

func (c Circuit) setUps() []SetUp {
	if c.valueBytes == 0 {
		return []SetUp{None}
	}
	return []SetUp{Plonky3, Light}
}

// part is what the program itself spends.
type part struct {
	first, later Proof
	setUpBytes   int64 // the peak of the program and its engine during the set-up
}

func (c Circuit) ownPart(setUp SetUp, m Machine) (p part) {
	p.later = Proof{programBytes + c.traceBytes, callMS + serialMS(traceCost, c.traceBytes) + serialMS(proofCost, c.proofBytes)}
	// The program has the values twice while it converts them for the engine.
	sending := Proof{c.valueBytes + c.sentBytes(), serialMS(valuesCost, c.sentBytes())}
	plonky3MS, valuesMS := plonky3Factor*c.onAllThreads(m, c.keyMS), serialMS(valuesCost, c.valueBytes)
	switch setUp {
	case Plonky3:
		p.later.MemoryBytes += c.extensionBytes + c.saltBytes + c.treeBytes()
		p.later.MS += 2 * valuesMS
		p.first.MS = plonky3MS + valuesMS
	case Light:
		// The engine commits wherever memory is short, so its peak is the one that a machine must hold.
		// The program then checks the engine's whole tree, copies its leaves, and has one sum for each row of the LDE.
		const sumBytes = 8
		checking := max(2*c.valueBytes, c.sentBytes()+c.saltBytes, c.saltBytes+c.treeBytes()*3/2) + sumBytes*c.leaves
		p.setUpBytes = p.later.MemoryBytes + checking + engineBytes + c.sentBytes() + c.cosetBytes
		engineMS := c.onAllThreads(m, c.keyMS) + sending.MS + serialMS(auditCost, c.shorterBytes+c.treeBytes())
		p.first.MS = min(engineMS, ownCommitmentShare*plonky3MS+valuesMS)
	}
	p.first = Proof{p.later.MemoryBytes + sending.MemoryBytes, p.first.MS + p.later.MS + sending.MS}
	if setUp == Plonky3 {
		p.later.MemoryBytes += c.valueBytes
	}
	return p
}

// with adds a prover that takes proofMS with its key, and the memory of the caller's engine.
func (p part) with(setUp SetUp, proofMS, keyMS float64, besideBytes int64) Figures {
	f := Figures{SetUp: setUp}
	f.First.MemoryBytes, f.Later.MemoryBytes = p.first.MemoryBytes+besideBytes, p.later.MemoryBytes+besideBytes
	if proofMS > 0 {
		f.First.MS, f.Later.MS = p.first.MS+keyMS+proofMS, p.later.MS+proofMS
	}
	return f
}

// onAllThreads converts the time of one AVX2 core to that of the whole machine.
func (c Circuit) onAllThreads(m Machine, coreMS float64) float64 {
	if m.ProofMS == 0 {
		return coreMS / float64(max(m.Threads, 1))
	}
	return coreMS * m.ProofMS / c.proofMS
}

func serialMS(byteCost float64, bytes int64) float64 { return byteCost * float64(bytes) / 1e6 }
