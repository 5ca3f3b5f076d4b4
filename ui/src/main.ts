import { createPinia } from 'pinia';
import { createApp } from 'vue';
import { followSignInLink } from './api/sign-in-link.ts';
import App from './App.vue';
import './styles.css';
import './dialog.css';

void followSignInLink().then(() => createApp(App).use(createPinia()).mount('#app'));
