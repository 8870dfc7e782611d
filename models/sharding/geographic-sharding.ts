/**
 * Geographic sharding. Each key has a location, and each region of the map has an owner, chosen to be near its users or
 * to meet legal requirements. Regions are rectangles in integer degrees of latitude and longitude that cover the globe
 * without overlap. Like quadtree cells, busy regions can be split while empty ones stay large.
 */
import { ConfigError, checkOptions, type OptionFields } from '../../sim/index.ts';
import type { Sharding } from './sharding.ts';

/**
 * A rectangle in degrees of latitude (−90…90) and longitude (−180…180). It includes its south and west edges, and
 * excludes its north and east edges, except for the North Pole.
 */
export interface GeographicBox {
  readonly south: number;
  readonly north: number;
  readonly west: number;
  readonly east: number;
}

export interface Place {
  readonly latitude: number;
  readonly longitude: number;
}

export interface GeographicShardingOptions {
  /**
   * Returns the location of a key.
   * @defaultValue Parses keys of the form `latitude,longitude/…` in degrees, and puts other keys at 0,0.
   */
  readonly placeOf?: (key: string) => Place;
}

const GEOGRAPHIC_SHARDING_OPTIONS: OptionFields<GeographicShardingOptions> = { placeOf: true };

const area = ({ south, north, west, east }: GeographicBox): number => (north - south) * (east - west);

const overlap = (a: GeographicBox, b: GeographicBox): boolean =>
  a.south < b.north && b.south < a.north && a.west < b.east && b.west < a.east;

function written(key: string): Place {
  const [latitude = NaN, longitude = NaN] = (key.split('/', 1)[0] ?? '').split(',').map(Number);
  return Number.isFinite(latitude) && Number.isFinite(longitude)
    ? { latitude, longitude }
    : { latitude: 0, longitude: 0 };
}

/** Normalises a longitude to the range [−180, 180). */
const turned = (longitude: number): number => ((((longitude + 180) % 360) + 360) % 360) - 180;

/** Creates a geographic sharding scheme, in which each shard covers a rectangle of the globe. */
export function geographicSharding(options: GeographicShardingOptions = {}): Sharding<GeographicBox> {
  checkOptions(options, GEOGRAPHIC_SHARDING_OPTIONS, 'geographicSharding');
  const { placeOf = written } = options;
  return {
    name: 'geographic',
    check(shards) {
      for (const { id, covers } of shards) {
        const { south, north, west, east } = covers;
        const isBox = [south, north, west, east].every(Number.isInteger) && south < north && west < east;
        if (!isBox || south < -90 || north > 90 || west < -180 || east > 180)
          throw new ConfigError(`geographic: shard ${id}`, covers, 'a box in integer degrees, within ±90 and ±180');
        const other = shards.find((one) => one.id !== id && overlap(one.covers, covers));
        if (other !== undefined)
          throw new ConfigError(`geographic: shard ${id}`, covers, `a box that does not overlap ${other.id}`);
      }
      // Boxes that do not overlap cover the globe exactly if their areas add up to its area.
      const sum = shards.reduce((total, { covers }) => total + area(covers), 0);
      if (sum !== 180 * 360)
        throw new ConfigError('geographic: boxes', sum, `${180 * 360} square degrees, the whole globe`);
    },
    holds({ south, north, west, east }, key) {
      const { latitude, longitude } = placeOf(key);
      const lat = Math.min(90, Math.max(-90, latitude));
      const lon = turned(longitude);
      return lat >= south && (lat < north || (north === 90 && lat === 90)) && lon >= west && lon < east;
    },
    divide(covers, at) {
      const { south, north, west, east } = covers;
      const [axis, text = ''] = at.split(' ');
      const degree = Number(text);
      const [least, most] = axis === 'latitude' ? [south, north] : [west, east];
      if (
        (axis !== 'latitude' && axis !== 'longitude') ||
        !Number.isInteger(degree) ||
        degree <= least ||
        degree >= most
      )
        throw new ConfigError('geographic: at', at, "'latitude <degree>' or 'longitude <degree>' inside the box");
      return axis === 'latitude'
        ? [
            { ...covers, north: degree },
            { ...covers, south: degree },
          ]
        : [
            { ...covers, east: degree },
            { ...covers, west: degree },
          ];
    },
  };
}
