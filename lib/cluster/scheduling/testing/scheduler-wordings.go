// Finds what the scheduler may say of a pod that it can't place, in the source of Kubernetes: all
// texts that plugins put into a status, from which point of the scheduling cycle they can, and in
// which file they stand. Prints them as JSON. Run by scheduler-wordings.lab.test.ts.
package main

import (
	"encoding/json"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"strings"
)

// Wording is a text or, with verbs like %v, a form of texts.
type Wording struct {
	Text  string `json:"text"`
	File  string `json:"file"`
	Point string `json:"point"`
}

// Calls that take texts for a status, and which of their arguments these are.
var sinks = map[string]struct{ from, to int }{
	"NewStatus":           {1, 99},
	"AppendReason":        {0, 1},
	"statusUnschedulable": {1, 2},
}

// Functions that begin a part of the scheduling cycle, and which part.
var points = map[string]string{
	"PreFilter":           "PreFilter",
	"Filter":              "Filter",
	"findNodesThatFitPod": "Filter",
	"PostFilter":          "PostFilter",
	"Preempt":             "PostFilter",
	"Error":               "Error",
}

// code is one Go package.
type code struct {
	texts map[string]ast.Expr // values of constants and variables of the package, by name
	funcs map[string][]*ast.FuncDecl
	files map[*ast.FuncDecl]string
}

func main() {
	root := os.Args[1]
	packages := map[string]*code{}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") ||
			strings.HasSuffix(path, "_test.go") || strings.Contains(path, "/testing/") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		folder := filepath.Dir(path)
		if packages[folder] == nil {
			packages[folder] = &code{map[string]ast.Expr{}, map[string][]*ast.FuncDecl{}, map[*ast.FuncDecl]string{}}
		}
		name, err := filepath.Rel(root, path)
		packages[folder].read(file, name)
		return err
	})
	if err != nil {
		log.Fatal(err)
	}
	found := []Wording{}
	for _, one := range packages {
		for function, point := range points {
			found = append(found, one.saidFrom(function, point)...)
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(found); err != nil {
		log.Fatal(err)
	}
}

func (c *code) read(file *ast.File, name string) {
	for _, declared := range file.Decls {
		switch one := declared.(type) {
		case *ast.FuncDecl:
			c.funcs[one.Name.Name] = append(c.funcs[one.Name.Name], one)
			c.files[one] = name
		case *ast.GenDecl:
			for _, spec := range one.Specs {
				if value, ok := spec.(*ast.ValueSpec); ok && len(value.Values) == len(value.Names) {
					for i, ident := range value.Names {
						c.texts[ident.Name] = value.Values[i]
					}
				}
			}
		}
	}
}

// saidFrom lists what functions say that are called, directly or not, from one with this name.
func (c *code) saidFrom(begin string, point string) []Wording {
	found := []Wording{}
	seen := map[string]bool{begin: true}
	for todo := []string{begin}; len(todo) > 0; todo = todo[1:] {
		for _, function := range c.funcs[todo[0]] {
			if function.Body == nil {
				continue
			}
			for _, text := range c.said(function) {
				found = append(found, Wording{text, c.files[function], point})
			}
			ast.Inspect(function.Body, func(node ast.Node) bool {
				name, ok := node.(*ast.Ident)
				if ok && c.funcs[name.Name] != nil && !seen[name.Name] && points[name.Name] == "" {
					seen[name.Name] = true
					todo = append(todo, name.Name)
				}
				return true
			})
		}
	}
	return found
}

// said lists the texts that a function puts into a status, or into a reason that becomes one.
func (c *code) said(function *ast.FuncDecl) []string {
	locals := map[string]ast.Expr{}
	texts := []string{}
	add := func(values ...ast.Expr) {
		for _, value := range values {
			if text := c.textOf(value, locals); text != "" {
				texts = append(texts, text)
			}
		}
	}
	ast.Inspect(function.Body, func(node ast.Node) bool {
		switch one := node.(type) {
		case *ast.AssignStmt:
			for i, left := range one.Lhs {
				if name, ok := left.(*ast.Ident); ok && len(one.Lhs) == len(one.Rhs) {
					locals[name.Name] = one.Rhs[i]
				}
			}
		case *ast.KeyValueExpr:
			if key, ok := one.Key.(*ast.Ident); ok && key.Name == "Reason" {
				add(one.Value)
			}
		case *ast.CallExpr:
			sink, isSink := sinks[nameOf(one.Fun)]
			if isSink && len(one.Args) > sink.from && nameOf(one.Args[0]) != "Error" {
				add(one.Args[sink.from:min(sink.to, len(one.Args))]...)
			}
		case *ast.Ident:
			name := strings.ToLower(one.Name)
			if strings.HasPrefix(name, "errreason") || name == "nonodeavailablemsg" {
				add(one)
			}
		}
		return true
	})
	return texts
}

// textOf tells the text that an expression stands for; empty when only a run would tell.
func (c *code) textOf(value ast.Expr, locals map[string]ast.Expr) string {
	switch one := value.(type) {
	case *ast.BasicLit:
		if one.Kind == token.STRING {
			return constant.StringVal(constant.MakeFromLiteral(one.Value, one.Kind, 0))
		}
	case *ast.Ident:
		if local, ok := locals[one.Name]; ok && local != value {
			return c.textOf(local, nil)
		}
		if text, ok := c.texts[one.Name]; ok {
			return c.textOf(text, nil)
		}
	case *ast.BinaryExpr:
		left, right := c.textOf(one.X, locals), c.textOf(one.Y, locals)
		if left != "" && right == "" {
			right = "%v"
		}
		return left + right
	case *ast.CallExpr:
		if nameOf(one.Fun) == "Sprintf" || nameOf(one.Fun) == "string" || nameOf(one.Fun) == "New" {
			return c.textOf(one.Args[0], locals)
		}
	}
	return ""
}

func nameOf(called ast.Expr) string {
	switch one := called.(type) {
	case *ast.Ident:
		return one.Name
	case *ast.SelectorExpr:
		return one.Sel.Name
	}
	return ""
}
