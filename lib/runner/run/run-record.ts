import { gunzipSync, gzipSync } from 'node:zlib'
import { PatchStrategy, setHeaderOptions, type V1Secret } from '@kubernetes/client-node'
import { type Cluster, orAbsent, statusOf } from '../../cluster/kube/client/cluster.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { type JournalEntry, journalEntrySchema } from '../../base/model/journal.ts'
import { RUN_LABEL } from '../../base/model/run-label.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { homeUid, unlessHomeIsGone } from './home-namespace.ts'
import { type RunFile, runFileSchema } from './records.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { UnreadableError } from '../../report/stored-data.ts'

/** The type of all these Secrets. Others in the namespace hold passwords. */
const TYPE = 'zonefall.io/run'
const KEPT_LABEL = 'zonefall.io/kept'
const RUN_KEY = 'run.json.gz'

/** What says where a run's record is. */
type Owner = Pick<RunFile, 'runId'> & { readonly target: Pick<RunFile['target'], 'kind'> }

/** On the lab, it is one that always exists, because the lab needs no consent and no namespace for it. */
export function namespaceOfRecords(kind: Owner['target']['kind']): string {
  return kind === 'lab' ? 'kube-system' : CONSENT.namespace
}

/** A cluster's data about a run. */
export interface RecordedRun {
  readonly file: RunFile
  /** The changes that are not undone, oldest first. */
  readonly journal: readonly JournalEntry[]
  /** Whether the run kept its deployment: `--keep`. */
  readonly isKept: boolean
}

/** A run that may have changes to undo, but whose folder or record can't be read. */
export interface UnreadableRun {
  readonly run: string
  readonly text: string
}

interface Records {
  readonly records: readonly RecordedRun[]
  readonly unreadable: readonly UnreadableRun[]
}

/**
 * A Secret in the cluster with `run.json` and the journal entries of all changes that are not
 * undone. With it, the run can be undone from any folder of any machine.
 */
export class RunRecord {
  readonly #cluster: Cluster
  readonly #place: Place
  /** Entries to write, by the id of their change. Undefined deletes them. */
  readonly #waiting = new Map<string, readonly JournalEntry[] | undefined>()
  #writing: Promise<void> = Promise.resolve()

  constructor(cluster: Cluster, owner: Owner) {
    this.#cluster = cluster
    this.#place = placeOf(owner)
  }

  /** Creates the record. Call it before the first change. */
  static async create(cluster: Cluster, file: RunFile): Promise<void> {
    const { name, namespace } = placeOf(file)
    await cluster.core.createNamespacedSecret({
      namespace,
      body: {
        metadata: { name, labels: { [RUN_LABEL]: file.runId } },
        type: TYPE,
        data: { [RUN_KEY]: gzipSync(JSON.stringify(file)).toString('base64') },
      },
    })
  }

  /** The records of all runs on a target. A lab may also have served as a shared cluster. */
  static async list(cluster: Cluster, kind: Owner['target']['kind']): Promise<Records> {
    const [records, unreadable]: [RecordedRun[], UnreadableRun[]] = [[], []]
    for (const namespace of new Set([CONSENT.namespace, namespaceOfRecords(kind)])) {
      const query = { namespace, fieldSelector: `type=${TYPE}` }
      const listed = await unlessHomeIsGone(cluster, cluster.core.listNamespacedSecret(query))
      for (const secret of listed?.items ?? []) {
        try {
          records.push(readRecord(secret))
        } catch (error) {
          unreadable.push({
            run: secret.metadata?.labels?.[RUN_LABEL] ?? '',
            text: messageOf(error),
          })
        }
      }
    }
    return { records, unreadable }
  }

  /**
   * The record of a run; undefined if there is none.
   *
   * @throws UnreadableError
   */
  static async read(cluster: Cluster, owner: Owner): Promise<RecordedRun | undefined> {
    const reading = orAbsent(cluster.core.readNamespacedSecret(placeOf(owner)))
    const found = await unlessHomeIsGone(cluster, reading)
    return found && readRecord(found)
  }

  /** UID of the namespace that has a run's record; undefined if it was deleted. */
  static home(cluster: Cluster, owner: Owner): Promise<string | undefined> {
    return homeUid(cluster, placeOf(owner).namespace)
  }

  /**
   * Writes the entries of a change, or deletes them if there are none. Concurrent writes share a
   * call.
   *
   * @throws PreflightError if the record is gone, because another machine has undone the run
   */
  write(id: string, entries: readonly JournalEntry[] | undefined): Promise<void> {
    this.#waiting.set(id, entries)
    this.#writing = this.#writing.catch(() => undefined).then(() => this.#writeWaiting())
    return this.#writing
  }

  /** Deletes the record, after everything is undone. */
  async delete(): Promise<void> {
    await this.#writing.catch(() => undefined)
    const deleting = orAbsent(this.#cluster.core.deleteNamespacedSecret(this.#place))
    await unlessHomeIsGone(this.#cluster, deleting)
  }

  /** Marks the run as kept, so that the next run doesn't undo it. */
  async keep(): Promise<void> {
    const marking = orAbsent(this.#patch({ metadata: { labels: { [KEPT_LABEL]: 'true' } } }))
    await unlessHomeIsGone(this.#cluster, marking)
  }

  async #writeWaiting(): Promise<void> {
    if (this.#waiting.size === 0) return
    const batch = new Map(this.#waiting)
    this.#waiting.clear()
    const encode = (entries: readonly JournalEntry[] | undefined): string | null =>
      entries === undefined ? null : Buffer.from(JSON.stringify(entries)).toString('base64')
    try {
      await this.#patch({
        data: Object.fromEntries([...batch].map(([id, entries]) => [id, encode(entries)])),
      })
    } catch (error) {
      if (statusOf(error) === 404) {
        throw new PreflightError('The run stopped, because it was undone from another machine.', {
          cause: error,
          hint: 'Start it again.',
        })
      }
      for (const [id, entries] of batch) {
        if (!this.#waiting.has(id)) this.#waiting.set(id, entries)
      }
      throw error
    }
  }

  async #patch(body: object): Promise<void> {
    const options = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)
    await this.#cluster.core.patchNamespacedSecret({ ...this.#place, body }, options)
  }
}

type Place = Readonly<Record<'name' | 'namespace', string>>

function placeOf({ runId, target }: Owner): Place {
  return { name: `run-${runId}`, namespace: namespaceOfRecords(target.kind) }
}

function readRecord({ metadata, data = {} }: V1Secret): RecordedRun {
  const { [RUN_KEY]: file = '', ...changes } = data
  const decode = (text: string): Buffer => Buffer.from(text, 'base64')
  const parse = (json: Buffer): unknown => JSON.parse(json.toString().trim())
  try {
    const journal = Object.values(changes)
      .map((entries) => journalEntrySchema.array().parse(parse(decode(entries))))
      .toSorted(([a], [b]) => (a?.at ?? '').localeCompare(b?.at ?? ''))
    return {
      file: runFileSchema.parse(parse(gunzipSync(decode(file)))),
      journal: journal.flat(),
      isKept: metadata?.labels?.[KEPT_LABEL] !== undefined,
    }
  } catch (error) {
    const secret = `${metadata?.namespace}/${metadata?.name}`
    throw new UnreadableError(`The record of a run's changes in the Secret ${secret}`, error)
  }
}
