package main

import (
	"regexp"
	"slices"
	"strings"
)

// An exception lets one package import what a rule forbids it.
type exception struct {
	Dir, Import, Reason string
}

// excepted also applies the exceptions of a package to its generated copy.
func excepted(list []exception, dir, importPath string) bool {
	dir = sourceOfCopy(dir)
	return slices.ContainsFunc(list, func(e exception) bool {
		return e.Dir == dir && e.Import == importPath
	})
}

// sourceOfCopy returns the package from which a Goldilocks copy is generated. It returns any other package unchanged.
func sourceOfCopy(dir string) string {
	return strings.Replace(dir, "/goldilocks/", "/", 1)
}

// layers is the import lattice: what the packages below each top-level folder
// may import of ours, tests included. A folder may always import itself.
var layers = map[string][]string{
	"prover":    nil,
	"scheduler": nil,
	"store":     nil,
	"cluster":   {"prover", "scheduler", "store"},
	"cmd":       {"prover", "scheduler", "store", "cluster"},
}

// folderOrders lists the folders of prover and of cluster, from the lowest to the highest. Outside tests, a folder may
// import only the folders before it. A package belongs to the longest entry that contains it, and a Goldilocks copy
// belongs to the entry of its source.
var folderOrders = map[string][]string{
	"prover": {
		"platform", "internal",
		"field", "matrix", "poseidon2", "merkle",
		"air", "lookup", "system",
		"definition",
		"engine", "key",
		"chain", "circuit", "aggregate",
		"usercircuit", "goldilocks",
		"gpu", "p3", "proof",
	},
	"cluster": {
		"fault", "internal/base", "process", "network",
		"api/internal", "api/proto", "internal/transfer", "internal/redact", "internal/profiling", "api",
		"state", "config", "internal/settings", "internal/feed", "internal/membership",
		"client",
		"monitor", "internal/monitoring", "internal/recording",
		"worker/device", "internal/workerstate", "worker",
		"internal/leader", "internal/replication",
		"node", "test",
	},
}

// userRoots must not reach any of builtInFolders through any chain of non-test imports, so that a
// program that proves its own circuit does not link the built-in families.
var (
	userRoots      = []string{"prover/engine", "prover/usercircuit", "prover/p3"}
	builtInFolders = []string{"prover/chain", "prover/circuit"}
)

// formatTable is the only package that may tell the proof formats apart. formatConstant matches their names.
const formatTable = "prover/internal/formats"

var formatConstant = regexp.MustCompile(`^Format[0-9]+$`)

// verifierRoot must not reach any of proverSide through any chain of non-test
// imports: whoever audits the verifier reads only what it is built from.
const verifierRoot = "prover/system/verifier"

var proverSide = []string{
	"prover/circuit",
	"prover/engine/device",
	"prover/matrix",
	"prover/merkle/tree",
	"prover/engine/ntt",
	"prover/engine/shard",
	"prover/engine/stark",
}

// verifierExceptions are imports that the walk does not follow, each with the
// little that is used through it.
var verifierExceptions = []exception{
	{"prover/air", "prover/matrix", "the row type of the trace checker, which the verifier never calls"},
}

// clientRoot must not reach any of serverLibraries through any chain of non-test imports, so that
// a program that only submits proofs does not link the server.
const clientRoot = "cluster/client"

var serverLibraries = []string{
	"github.com/cockroachdb/pebble",
	"github.com/hashicorp/memberlist",
	"github.com/hashicorp/raft",
	"scheduler",
}

// splitFolders hold a wiring package, whose folder internal has its parts. None of these packages has more than
// maxPartFiles source files, and none imports a package above it.
var splitFolders = []string{"cluster/node", "cmd/rpp-node"}

const maxPartFiles = 25

// homes names the only folders that may import a third party, tests included,
// so that replacing one stays a local change.
var homes = map[string][]string{
	"github.com/cockroachdb/pebble":     {"store", "cluster/test/bubble", "cluster/test/fakedisk"}, // its file systems that crash and fail
	"github.com/consensys/gnark-crypto": {"prover"},
	"github.com/ebitengine/purego":      {"prover/gpu/internal/driver"},
	"rpp-node/prover/gpu":               {"prover/gpu", "prover/p3/p3gpu", "cmd"}, // whoever imports it needs glibc
	"github.com/google/licensecheck":    {"cmd/tools/licences"},
	"github.com/hashicorp/memberlist":   {"cluster/internal/membership/gossip", "cluster/test/fakenet"},
	"github.com/hashicorp/raft":         {"cluster/internal/replication/raft", "store/raftlog", "cluster/test/fakenet"},
}

// pureFolders hold functions of their arguments: same inputs, same bytes, on
// any machine. Their tests may read files and draw random numbers.
var pureFolders = []string{
	"prover", "scheduler", "cluster/internal/leader/leaderstate", "cluster/internal/workerstate", "cluster/monitor/load", "cmd/rpp-node/internal/capacity",
	"cmd/rpp-node/internal/capacitypage", "cmd/rpp-node/internal/callercost",
}

// impureImports bring in the outside world. An entry covers the packages below
// it too.
var impureImports = []string{
	"crypto/rand",
	"golang.org/x/sys/unix",
	"hash/maphash", // seeded differently in every process
	"io/ioutil",
	"log",
	"math/rand",
	"net",
	"os",
	"syscall",
}

// clockReads are the functions of package time that read or wait for the
// clock. Its types are harmless: a caller may pass a time.Duration in.
var clockReads = []string{
	"After", "AfterFunc", "NewTicker", "NewTimer", "Now", "Since", "Sleep", "Tick", "Until",
}

// clockOwners are the packages below pureFolders that may call clockReads, each with its reason.
var clockOwners = []exception{
	{"prover/p3", "time", "is an entry point, which supplies the clock as the commands do, and lets its idle buffers expire"},
}

// purityExceptions are the packages below pureFolders that may import what the
// rule forbids, each with its reason.
var purityExceptions = []exception{
	{"cluster/internal/workerstate", "log/slog", "writes to the logger that it is handed"},
	{"cluster/internal/leader/leaderstate", "log/slog", "writes to the logger that it is handed"},
	{"prover/gpu/internal/cuda/internal/gen", "os", "writes PTX at generation time"},
	{"prover/gpu/internal/source/internal/gen", "os", "writes the kernels' launchers at generation time"},
	{"prover/gpu/internal/cuda/internal/gen", "os/exec", "runs clang at generation time"},
	{"cmd/rpp-node/internal/capacity", "math/rand/v2", "draws from the seed that it is handed"},
	{"prover/internal/gen", "os", "copies packages at generation time"},
	{"prover/internal/asm", "os", "writes assembly at generation time; only generators import it"},
	{"prover/internal/intern", "hash/maphash", "keys a hash table against crafted circuits, as a Go map does; no result depends on the key"},
	{"prover/internal/guard", "syscall", "protects pages next to the operands of tests; testOnly keeps it out of the product"},
	{"prover/internal/vectors", "os", "reads the test vectors; testOnly keeps it out of the product"},
	{"prover/platform/memory", "syscall", "maps large buffers outside the Go heap, on huge pages where they pay; what they hold is the caller's"},
	{"prover/platform/memory", "os", "reads the address range of the executable, to release its resident pages"},
	{"prover/platform/memory/machine", "os", "reads the available memory, which decides only what a process keeps or refuses"},
	{"prover/platform/memory/machine", "syscall", "reads the available memory of macOS"},
	{"prover/system/verifier/verifiertest", "math/rand/v2", "chooses mutation positions with the caller's random source; testOnly keeps it out of the product"},
	{"prover/usercircuit/shapetest", "math/rand/v2", "fills traces from the caller's random source; only tests may import it"},
	{"prover/usercircuit/shapetest/plantest", "math/rand/v2", "draws shapes from a fixed seed; only tests may import it"},
	{"prover/platform/testenv", "os", "reads and clears variables, and reads golden files for tests; testOnly keeps it out of the product"},
	{"prover/platform/span/threadclock", "golang.org/x/sys/unix", "is the clock that commands and tests pass to the recorder of work and span"},
	{"prover/platform/testenv", "os/exec", "builds the CUDA stand-in and starts programs for tests; testOnly keeps it out of the product"},
	{"prover/platform/testenv", "syscall", "puts the programs of a test into a process group; testOnly keeps it out of the product"},
	{"prover/platform/testenv/paired", "os", "appends the samples of a measurement to a file; testOnly keeps it out of the product"},
	{"prover/engine/ntt", "os", "reads RPP_NTT_TILES, which chooses between two methods that compute the same bytes"},
	{"prover/p3", "crypto/rand", "is an entry point, which draws the seed of a hiding proof as the commands do"},
	{"prover/p3", "log/slog", "is an entry point, which warns of an author's mistakes through the caller's logger or the default logger"},
	{"prover/platform/kernels", "os", "reads RPP_KERNELS, which chooses among kernels that compute the same bytes"},
}

// timeImporters are the packages below prover that may name the types of
// package time, each with its reason. scheduler may anywhere: its step
// function is handed the time.
var timeImporters = []exception{
	{"prover/gpu", "time", "reports the times of the driver's events, and uses the caller's clock for the start-up; neither changes a proof"},
	{"prover/gpu/internal/cuda", "time", "returns the times between the events of the driver"},
	{"prover/gpu/internal/driver", "time", "declares the times of the events of a driver"},
	{"prover/gpu/internal/opencl", "time", "returns the times that the driver has profiled"},
	{"prover/usercircuit/custom", "time", "passes the caller's clock to package estimate"},
	{"prover/usercircuit/custom/internal/estimate", "time", "uses the caller's clock to time a trial proof, which is discarded"},
	{"prover/p3", "time", "is the only package of clockOwners"},
	{"prover/engine/split", "time", "uses the caller's clock to detect slow participants, which does not change the proof"},
	{"prover/platform/memory", "time", "uses the caller's clock to measure the cost of a memory page, which does not change the proof"},
	{"prover/poseidon2", "time", "uses the caller's clock to choose between two kernels that compute the same bytes"},
	{"prover/platform/span", "time", "uses the caller's clock to measure tasks, which does not change the proof"},
	{"prover/platform/testenv/paired", "time", "records durations that a test has measured; testOnly keeps it out of the product"},
	{"prover/platform/span/threadclock", "time", "is the clock that commands and tests pass to the recorder of work and span"},
}

// testOnly packages may be imported by tests and by each other, never by the
// product.
var testOnly = []string{
	"cluster/network/identity/identitytest", "cluster/test/bubble", "cluster/test/fakenet", "cluster/test/poll", "prover/platform/testenv",
	"cluster/node/nodetest", "cluster/test/extremes", "cluster/test/memorytable", "cmd/tools/measure", "cmd/tools/testreport",
	"cmd/simnet", // a program that tests, and forges like tests do
	"prover/gpu/internal/feed", "prover/internal/guard", "prover/system/tape", "prover/internal/vectors", "prover/circuit/forged", "prover/usercircuit/shapetest", "prover/usercircuit/shapetest/plantest",
	"prover/system/verifier/verifiertest",
}

// circuitTests matches the test packages of circuit families, such as pruning/pruningtest, and
// circuittest. They are test-only without being listed.
var circuitTests = regexp.MustCompile(`^prover/circuit/(.*/)?[^/]*test(/|$)`)

func isTestOnly(dir string) bool { return withinAny(dir, testOnly) || circuitTests.MatchString(dir) }

// isolator is the package that removes the variables of a real cluster from the environment of tests.
const isolator = "prover/platform/testenv"

// linuxOnly folders have no code for other systems, so the build tag "portable" has nothing to select there.
var linuxOnly = []string{"cluster/test/splitmemory", "cluster/test/process"}

// assembler is what the generators of kernels are built on. Nothing else imports it:
// generators are the packages in folders of that name.
const (
	assembler       = "prover/internal/asm"
	generatorFolder = "internal/gen"
)

// processExits end the process without running what was deferred. Only main
// packages may decide that.
var processExits = map[string][]string{
	"os":  {"Exit"},
	"log": {"Fatal", "Fatalf", "Fatalln"},
}

// topLevel lists what may stand at the root. Names that start with a dot may
// as well.
var topLevel = []string{
	"cluster", "cmd", "deploy", "docs", "prover", "scheduler", "scripts", "store",
	"LICENSE", "Makefile", "README.md", "go.mod", "go.sum",
}

// maxFileLines is where a hand-written source file has stopped being about one
// concept. Tests and generated files may be longer.
const maxFileLines = 500

// maxFileBytes bounds every tracked file.
const maxFileBytes = 4 << 20

// programMagic begins the files that compilers and linkers make: ELF, Mach-O (two byte
// orders, and universal), PE, WebAssembly, archives.
var programMagic = []string{"\x7fELF", "\xcf\xfa\xed\xfe", "\xce\xfa\xed\xfe", "\xca\xfe\xba\xbe", "MZ\x90\x00", "\x00asm", "!<arch>\n"}

// machinePath matches an absolute path into one person's machine. The
// character in front keeps URLs and relative paths out.
var machinePath = regexp.MustCompile(`(?:^|[^A-Za-z0-9_.~/-])(/(?:Users|home|root|work)/[A-Za-z0-9_.-]+)`)

// outsideFolder is a folder beside the checkout that exists only on the CI machine, and
// outsideUser is the only file that may name it. The constant is split so that this file passes.
const (
	outsideFolder = "../" + "shared"
	outsideUser   = ".ci/run"
)

// relativeLink matches a Markdown link into this tree, without its fragment.
var relativeLink = regexp.MustCompile(`\]\(([^():#]+)(?:#[^)]*)?\)`)

// replacedWords may not occur in a Go name, because each concept has one standard term.
var replacedWords = []struct {
	forms    []string
	standard string
}{
	{[]string{"seat", "seats", "seated"}, "rank, participant or participant state"},
	{[]string{"crew", "crews", "roster"}, "group"},
	{[]string{"conduct", "conducts", "conducted", "conductor"}, "coordinator"},
	{[]string{"guest", "guests"}, "preemptor"},
	{[]string{"books"}, "worker state"},
	{[]string{"custody"}, "witness owner"},
	{[]string{"spoil", "spoils", "spoiled", "spoilt"}, "invalid or corrupt"},
	{[]string{"room", "rooms"}, "capacity, free bytes or space"},
	{[]string{"card", "cards"}, "GPU"},
	{[]string{"patience", "patient", "impatient"}, "timeout"},
	{[]string{"shelf", "shelve", "shelving"}, "store"},
	{[]string{"luck"}, "randomness"},
	{[]string{"stint", "stints"}, "device lifetime"},
	{[]string{"desk"}, "fake backend"},
	{[]string{"door", "doors"}, "endpoint"},
}

// frozenNames lists, by folder, the names that keep a replaced word. They follow a field of a message.
var frozenNames = map[string][]string{
	"prover/engine":       {"SeatBytes"},
	"prover/engine/split": {"Conducted"},
}
