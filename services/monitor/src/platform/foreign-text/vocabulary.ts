/**
 * The common words of error messages. Where a value may stand, as after "user" or "password", only these words pass. The
 * list leaves out words that are also usual names of accounts, such as "admin" and "root".
 */
import { getSystemErrorMap } from 'node:util';
import { httpStatusTexts } from '../probes/status-texts.ts';

const stems = `
a about above after again against all already also although always an and another any anymore are as at be because been
before behind being below between both but by can cannot could did do does down due during each either else enough even
ever every few for from further had has have here how however if in inside instead into is it its itself just last later
least less long many may maybe might more most much must near neither never new next no non none nor not nothing now of
off on once one only onto or other our out outside over own per perhaps please same shall should since so some something
soon still such than that the their then there these this those through too twice two under unless until up upon very via
was we were what when where whether which while who whose why will with within without would yes yet you your
abort absent accept access account acquire act action active adapter add additional address agent alert algorithm alias
alive alloc allocate allow alter ambiguous amount analyze annotation anonymous answer api app appear append application
apply archive argument arithmetic array assert assign associate async attach attempt attribute audit auth authenticate
author authority authorize auto automatic available avoid await back backend background backlog backoff backup bad balance
ban bank base basic batch bean bearer begin big billing binary bind bit blank blob block body bool boolean boot bootstrap
bound branch breach break breaker bridge broke broken broker browser bucket buffer bug build built bulk bundle bus busy
byte cache calculate call callback cancel cancelled capacity capture card cart cast catalog catch caught cause cert
certificate chain challenge change channel char character charge check checkout checkpoint checksum child children chunk
cipher circuit circular claim class clause clean cleanup clear client clock clone close cluster code collect column
command commit communicate compact compare compatible compile complete component compress compute concurrent condition
conf config configure confirm conflict conn connect consecutive consider consistent console constant constraint construct
consume contact contain container content context continue control controller conversion convert cookie coordinator copy
core correct corrupt count coupon cpu crash create credential credit critical cron csrf csv currency current cursor custom
customer cycle daemon damage data database datasource date day db dead deadline deadlock debug decimal declare decline
decode decrypt default defer define definition degrade delay delete deliver delivery deny depend dependency deploy
deprecate depth dereference descriptor deserialize destination destroy detail detect determine device dial dict differ
digest dir direct directive directory dirty disable discard disconnect discover disk dispatch dispose divide division dns
document domain done download drain driver drop dump duplicate duration dynamic early edge elapse elect element email
emergency empty enable encode encounter encrypt end endpoint engine ensure enter entity entry enum env environment eof
equal err errno error escape establish evaluate event evict exceed except exception exchange exclusive exec execute
exhaust exist exit expand expect expire expiry explicit export expression extension external extra extract factory fail
fall fallback false fast fatal fault feature fetch field file filesystem fill filter final find finish fire first fit fix
flag float flood flush folder follow forbidden force foreign fork form format forward found fragment frame free frequent
front frontend full func function fund garbage gateway gave general generate generic get give given global go goes gone
good got graceful grant group grow guard halt hand handle handshake hang hard hash head header health healthy heap
heartbeat held help high hint history hit hold hook host hostname hour html http https id identify identity idle ignore
illegal image immediate immutable implement import inactive inbound include incoming increase index indexes indices info
information init initial initialize inject inner inode input insecure insert install instance instantiate int integer
integrity interface intermediate internal interrupt interval invoice invoke io ip ipv issue issuer item iterable job join
journal json jwt keep keepalive kernel key keyword kill kind know known label lack lag large late latency launch layer
lead leader leak lease leave left legacy length level lib library license life like limit line link list listen literal
live load local localhost locate location lock log logic login look lookup loop lose loss lost low machine made mail
mailbox main maintain maintenance major make malformed manage mandatory manifest manual map marshal master match max
maximum mean mechanism media mem member memory merge message meta metadata method metric middleware migrate millisecond
min minimum minor minute mismatch miss mode model modify module moment monitor mount move ms multi multiple mutex name
namespace native need negative negotiate nest net network nil node normal notice notification notify null num number
numeric oauth object obtain occur occurred offline offset ok old online oom open operand operate optimistic option order
origin outbound outdated outgoing output overflow overhead overload owner package packet page panic parallel param
parameter parent parse part partial partition pass password past path pattern pause pay payload payment pdf peer pend
perform period permanent permission permit permitted persist persistent phase pid ping pipe pipeline place placeholder
plain plan platform plugin pod point policy poll pool port position positive possible post precondition prefix premature
prepare present pressure prevent previous primary print priority private privilege probably probe problem procedure
proceed process produce product production profile program progress promise proper property protect protocol provide
provision proxy public publish pull purge push put query queue quit quorum quota raise ram ran random range rate raw reach
read readonly ready real reason rebalance receipt receive recent recipient recognize record recover recursion redirect
reduce refer reference refresh refund refuse region register registry regular reject relate relay release remain remote
remove render renew repair repeat replace replica replicate reply report repository req request require rescue reserve
reset resolution resolve resource respond response rest restore restrict result resume retrieve return reverse revoke
right role roll rollback rotate route routine row rpc rule run running runtime safe sasl save scale scan schedule schema
scheme scope score scrape script search second secondary secret section secure security see seek seem seen segment
segmentation select self semaphore send sender sent sequence serial serialize series serve service session set setting
setup several severe shard share shell ship shipping shop short should show shut shutdown side sign signal signature
single sink site size skew skip skipped slave sleep slice slot slow small sms smtp snapshot sock socket soft sorry sort
source space spawn spec special specific specify split sql ssh ssl stable stack stage stale stall standard standby start
startup starve state statement static status stderr stdout step stock stop stopped storage store str strategy stream
strict string struct structure stuck sub subject submit subscribe subscript subscription succeed success successful
sufficient super superuser supply support sure suspend swap switch symbol sync syntax syscall system table tag take taken
target task tcp temp template temporary tenant term terminal terminate text thread threshold threw throttle throw thrown
ticket time timeout timer timestamp tls tmp token took top topic total trace track traffic transaction transfer transform
transient transition transport trigger trouble true truncate trust try ttl tunnel tuple turn txn type udp uid unique unit
unix update upgrade upload upstream uri url usage use user username usual utf uuid vacuum valid validate value var varchar
variable vary vendor verification verify version view violate virtual visible volume vote wait wake want warn warning
watch watchdog watermark way web webhook websocket week went whole window work wrap write written wrong wrote xml yaml
zero zone
artifact cipher collation crypto deadlocked epoch firewall handler inventory keystore lifecycle mapper reconcile replay
resolver sandbox servlet spool stat subnet tablespace theme truststore upsert wal website workflow workload
`;

/** The texts of the operating system's errors, such as "connection refused", in lower case. */
export const systemErrorTexts: readonly string[] = [...getSystemErrorMap().values()].map(([, text]) =>
  text.toLowerCase(),
);

const words = new Set(
  [stems, ...systemErrorTexts, ...httpStatusTexts]
    .join(' ')
    .toLowerCase()
    .match(/[a-z]+/g),
);
const endings = ['s', 'es', 'ed', 'ing', 'er', 'or', 'ly', 'ion', 'ation', 'able', 'ment', 'ure', 'ity', 'al', 'ness'];
const prefix = /^(?:un|in|re|de|dis|mis|pre|non|sub)/;

/** Returns true for a word of the vocabulary, in any case, and with a usual prefix or ending. */
export function isCommonWord(word: string): boolean {
  const lower = word.toLowerCase().replace(/n?['’][a-z]{1,2}$/, '');
  if (/^(?:can|won)['’]t$/i.test(word) || hasCommonStem(lower, 2)) return true;
  const unprefixed = lower.replace(prefix, '');
  return unprefixed.length > 2 && hasCommonStem(unprefixed, 2);
}

function hasCommonStem(word: string, maxEndings: number): boolean {
  if (words.has(word)) return true;
  if (maxEndings === 0) return false;
  return endings.some((ending) => {
    if (!word.endsWith(ending) || word.length < ending.length + 2) return false;
    const stem = word.slice(0, -ending.length);
    if (words.has(`${stem}e`) || words.has(stem.replace(/i$/, 'y'))) return true;
    return stem.length > 2 && hasCommonStem(stem, maxEndings - 1);
  });
}
