package monitoring

import "fmt"

// Board is a dashboard of Grafana.
type Board struct {
	// File in docs/dashboards, without its suffix; also the board's UID.
	File        string
	Title       string
	Description string
	// Proof says that the reader chooses circuit families, which queries have as the pattern $proof.
	Proof bool
	// Figures come first, and show one large value for each series.
	Figures []Panel
	Rows    []Row
}

// Row is a group of graphs below a heading.
type Row struct {
	Title  string
	Panels []Panel
}

// Panel shows queries.
type Panel struct {
	Title       string
	Description string
	Unit        string // one of Grafana's
	// Limit is from where on a value is red; 0 means nowhere.
	Limit float64
	// BuiltInLimit says that Limit does not apply to users' circuits and aggregates.
	BuiltInLimit bool
	// Logarithmic suits values that range from milliseconds to hours.
	Logarithmic bool
	// Levels names the values 0, 1 and so on.
	Levels []string
	// Empty is shown instead of "No data".
	Empty   string
	Queries []Query
}

// Query is one of a panel's.
type Query struct{ Expr, Legend string }

// The windows that Grafana chooses: a few points of a graph, and the whole period that is shown.
const interval, period = "$__rate_interval", "$__range"

// Boards are all boards.
func Boards() []Board { return []Board{proofsBoard(), clusterBoard()} }

// counted is the unit of a number of things.
func counted(things string) string { return "suffix: " + things }

// eachMinute is the unit of perMinute.
func eachMinute(things string) string { return counted(things + "/min") }

// figure is a value that is also shown when it is zero.
func figure(expr string) []Query { return []Query{{Expr: expr}} }

// series is a query whose lines are absent while they are zero, or have no value.
func series(expr, legend string) Query { return Query{"(" + expr + ") > 0", legend} }

func lines(expr, legend string) []Query { return []Query{series(expr, legend)} }

// growth is what a counter grows by in a second.
func growth(counter string) string { return "rate(" + counter + "[" + interval + "])" }

// perMinute adds up the events that each node counts for itself, by some labels.
func perMinute(counter, by string) string {
	return fmt.Sprintf("60 * sum by (%s) (%s)", by, growth(counter))
}

// atLeader selects the leader's copy of figures that every voter exports. A voter that returns after an outage would
// otherwise show the work of that time again.
func atLeader(expr, by string) string { return fmt.Sprintf("max by (%s) ((%s)%s)", by, expr, ofLeader) }
