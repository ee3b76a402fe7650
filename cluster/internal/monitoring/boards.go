package monitoring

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
	// Least is the value below which a figure is red; 0 means that there is none.
	Least float64
	// Colours has the colours of the series of a figure, by their legends.
	Colours map[string]string
	// Measurements says that a graph has values only when events occur. Its legend shows the latest value, not the present one.
	Measurements bool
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

// Boards are all boards.
func Boards() []Board { return []Board{proofsBoard(), clusterBoard()} }

// counted is the unit of a number of things.
func counted(things string) string { return "suffix: " + things }

// eachMinute is the unit of perMinute.
func eachMinute(things string) string { return counted(things + "/min") }
