/** The packages of `bin/shop-service.mjs`. They come with the bundle, because an installation of Starling has no packages. */
export { Histogram, Registry } from 'prom-client';
